"""Hosts with the Debian package's layout, each in a network namespace and with a disk of its own."""

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from harness.process import BenchmarkError, execute
from harness.programs import ROOT

NAMES = [f"kafka{number}" for number in range(1, 6)]
OPERATOR_ADDRESS = "10.20.0.254"
TIMEOUT_SECONDS = 300


def wait_for(subject: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise BenchmarkError(f"Timed out after {TIMEOUT_SECONDS} s waiting for {subject}.")
        time.sleep(0.5)


class Hosts:
    """Changes the mounts and the network of this process, which must have its own namespaces."""

    def __init__(self, binary: Path, properties: str) -> None:
        self._root = Path.cwd() / "hosts"
        self._prepare_machine(binary)
        for number, name in enumerate(NAMES, start=1):
            self._add(name, f"10.20.0.{number}", properties)

    def is_ready(self, host: str) -> bool:
        output = self._root / host / "output"
        return output.exists() and "ready" in output.read_text().splitlines()

    def log(self, host: str) -> str:
        file = self._root / host / "log"
        return file.read_text(errors="replace") if file.exists() else ""

    def kill(self, host: str) -> None:
        """Kills only the main process. Its children must notice that by themselves."""
        os.kill(self._pid(host), signal.SIGKILL)
        (self._root / host / "pid").unlink()
        (self._root / host / "output").unlink()
        wait_for(f"the children of {host} to exit", lambda: not self._processes(host))

    def kill_children(self, host: str) -> None:
        children = [pid for pid in self._processes(host) if pid != self._pid(host)]
        if len(children) != 2:
            raise BenchmarkError(f"{host} has {len(children)} child processes instead of 2.")
        for child in children:
            os.kill(child, signal.SIGKILL)

    def wipe(self, host: str) -> None:
        shutil.rmtree(self._root / host / "disk/server")

    def _pid(self, host: str) -> int:
        return int((self._root / host / "pid").read_text())

    def _processes(self, host: str) -> list[int]:
        return [int(pid) for pid in execute("ip", "netns", "pids", host).split()]

    def _prepare_machine(self, binary: Path) -> None:
        Path.cwd().chmod(0o755)
        for directory in ("/etc", "/var/lib"):
            layers = Path.cwd() / f"layers-{Path(directory).name}"
            layers.mkdir()
            _shell(f"mount -t tmpfs tmpfs {layers}; mkdir {layers}/upper {layers}/work")
            options = f"lowerdir={directory},upperdir={layers}/upper,workdir={layers}/work"
            _shell(f"mount -t overlay overlay -o {options} {directory}; mkdir -p {directory}/platform")
        _shell("getent passwd platform || useradd --system --no-log-init platform")
        _shell("mount -t tmpfs tmpfs /mnt; install -d -o platform /mnt/backups")
        names = "".join(f"10.20.0.{number} {name}\n" for number, name in enumerate(NAMES, start=1))
        Path("/etc/hosts").write_text(f"127.0.0.1 localhost\n{names}")
        _shell(f"ip link add lan type bridge; ip address add {OPERATOR_ADDRESS}/24 dev lan; ip link set lan up")
        (Path.cwd() / "bin").mkdir()
        (Path.cwd() / "bin/platform").symlink_to(binary)
        os.environ["PATH"] = f"{Path.cwd()}/bin:{Path(__file__).parent}/commands:{os.environ['PATH']}"
        os.environ["YEAR_HOSTS"] = str(self._root)
        os.environ["YEAR_UNITS"] = str(ROOT / "deploy/debian")

    def _add(self, name: str, address: str, properties: str) -> None:
        etc, disk = self._root / name / "etc", self._root / name / "disk"
        etc.mkdir(parents=True)
        disk.mkdir()
        shutil.copy(ROOT / "deploy/debian/environment", etc)
        (etc / "host.properties").write_text((ROOT / "deploy/debian/host.properties").read_text() + properties)
        _shell(f"""
            mount -t tmpfs -o size=2g,mode=750 tmpfs {disk}; chown platform: {disk}
            ip netns add {name}; ip link add {name} type veth peer name eth0 netns {name}
            ip link set {name} master lan up
            ip -n {name} address add {address}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up
        """)


def _shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True, stdout=subprocess.DEVNULL)
