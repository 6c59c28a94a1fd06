"""Child processes, with their output, CPU time and memory. The working directory is a temporary one."""

import contextlib
import json
import os
import re
import select
import signal
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self, TypeVar

T = TypeVar("T")
TIMEOUT_SECONDS = 900
_ports: set[int] = set()
_http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class BenchmarkError(Exception):
    """A failure whose message is enough, without a stack trace."""


class Process:
    """A process that is killed with its children at the end of its `with` block."""

    def __init__(self, *command: object, piped: bool = False) -> None:
        self.command = [str(word) for word in command]
        with tempfile.NamedTemporaryFile(dir=Path.cwd(), suffix=".log", delete=False) as log:
            self.log = Path(log.name)
            stdout = subprocess.PIPE if piped else log.fileno()
            self.child = subprocess.Popen(
                self.command, stdin=subprocess.PIPE, stdout=stdout, stderr=log, text=True, process_group=0
            )
        self.pid = self.child.pid

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def kill(self) -> None:
        if self.child.returncode is None:
            os.killpg(self.pid, signal.SIGKILL)
        self.child.wait()

    def finish(self, stdin: str = "") -> str:
        """Waits for a successful exit, and returns the piped output."""
        stdout, _ = self.child.communicate(stdin, timeout=TIMEOUT_SECONDS)
        if self.child.returncode != 0:
            # A failed workload may have left its server or browser running.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, signal.SIGKILL)
            raise self.failure(f"exited with {self.child.returncode}")
        return stdout

    def send(self, *words: object) -> None:
        print(*words, file=self.child.stdin, flush=True)

    def receive(self) -> str:
        """Reads the one line with which a piped process responds."""
        assert self.child.stdout
        if select.select([self.child.stdout], [], [], TIMEOUT_SECONDS)[0] and (line := self.child.stdout.readline()):
            return str(line)
        raise self.failure("did not respond")

    def wait_until(self, condition: Callable[[], T | None], interval: float = 0.05) -> T:
        """Returns the first true result of the condition. Fails at once if the process exits."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not (result := condition()):
            if self.child.poll() is not None:
                raise self.failure(f"exited with {self.child.returncode}")
            if time.monotonic() > deadline:
                raise self.failure(f"did not reach the expected state within {TIMEOUT_SECONDS} s")
            time.sleep(interval)
        return result

    def wait_for(self, pattern: str) -> re.Match[str]:
        return self.wait_until(lambda: re.search(pattern, self.log.read_text(errors="replace"), re.MULTILINE))

    def cpu_seconds(self) -> float:
        return _cpu_seconds(Path(f"/proc/{self.pid}/stat").read_text())

    def thread_cpu_seconds(self, name: str) -> float:
        total = 0.0
        for thread in Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                stat = (thread / "stat").read_text()
                total += _cpu_seconds(stat) if name in stat else 0
        return total

    def megabytes(self, peak: bool = False) -> float:
        status = Path(f"/proc/{self.pid}/status").read_text()
        return int(status.partition("VmHWM:" if peak else "VmRSS:")[2].split()[0]) * 1024 / 1e6

    def failure(self, problem: str) -> BenchmarkError:
        return BenchmarkError(f"{' '.join(self.command)} {problem}:\n{self.log.read_text(errors='replace')[-3000:]}")


class Stopwatch:
    def __enter__(self) -> Self:
        self._start = time.monotonic()
        return self

    def __exit__(self, *_: object) -> None:
        self.seconds = time.monotonic() - self._start


def execute(*command: object, stdin: str = "") -> str:
    with Process(*command, piped=True) as process:
        return process.finish(stdin)


def flags(**options: object) -> list[str]:
    """Converts `data_dir=1` to `--data-dir 1`."""
    return [word for name, value in options.items() for word in (f"--{name.replace('_', '-')}", str(value))]


def new_directory() -> Path:
    return Path(tempfile.mkdtemp(dir=Path.cwd()))


def properties_file(*lines: str) -> Path:
    file = new_directory() / "config.properties"
    file.write_text("\n".join(lines) + "\n")
    return file


def free_port() -> int:
    while True:
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port: int = probe.getsockname()[1]
        if port not in _ports:
            _ports.add(port)
            return port


def request(method: str, url: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    message = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
    try:
        with _http.open(message, timeout=TIMEOUT_SECONDS) as response:
            return json.loads(response.read() or "null")
    except urllib.error.HTTPError as error:
        raise BenchmarkError(f"{method} {url}: {error.read().decode()}") from error


def is_serving(url: str) -> bool:
    with contextlib.suppress(OSError), _http.open(url, timeout=10):
        return True
    return False


def _cpu_seconds(stat: str) -> float:
    user, system = stat.rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")
