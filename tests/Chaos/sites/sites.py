"""Secured sites of one host each. Each has a network namespace, so that its address identifies its requests."""

import base64
import json
import os
import re
import shutil
import threading
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import requests
from harness.process import BenchmarkError, Process, execute, properties_file
from hosts import OPERATOR_ADDRESS, TIMEOUT_SECONDS, wait_for
from shop import Login

PROFILES = ["first", "second"]
REGISTRY, REST, CONNECT, SQL = 8081, 8082, 8083, 8088
HOST_CONFIGS = [
    f"webhook.allowed.targets={OPERATOR_ADDRESS}",
    "webhook.encryption.key=the-same-long-random-value-in-all-sites",
    # With the default of a minute, a sink would commit too rarely for a check of its offsets.
    "connect.offset.flush.interval.ms=5000",
]


class SiteLostError(BenchmarkError):
    """A request failed because the campaign has destroyed its site."""


class ApiError(BenchmarkError):
    def __init__(self, response: requests.Response) -> None:
        super().__init__(f"{response.request.method} {response.url}: {response.status_code} {response.text}")
        self.status = response.status_code


def create_network() -> None:
    """Changes the network of this process, which must have its own namespace."""
    script = f"ip link add lan type bridge; ip address add {OPERATOR_ADDRESS}/24 dev lan; ip link set lan up\n"
    for name in PROFILES:
        script += f"""
            ip netns add {name}; ip link add {name} type veth peer name eth0 netns {name}
            ip link set {name} master lan
            ip -n {name} address add {_address(name)}/24 dev eth0
            ip -n {name} link set eth0 up; ip -n {name} link set lo up
        """
    execute("sh", "-ec", script)


class Site:
    """Its name is also that of its CLI profile and of its namespace."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.address = _address(name)
        self.servers = f"{self.address}:9092"
        self.directory = Path.cwd() / name
        self.data = Path.cwd() / f"{name}-data"
        self.ca_file = self.directory / "ca.pem"
        self._server: Process | None = None

    @property
    def is_running(self) -> bool:
        return self._server is not None

    @property
    def admin(self) -> "Client":
        password = re.findall(r'password="([^"]+)"', (self.directory / "admin.properties").read_text())[0]
        return self.client("admin", password)

    def client(self, user: str, secret: str) -> "Client":
        return Client(user, secret, self.ca_file.read_text(), self)

    def url(self, port: int) -> str:
        return f"https://{self.address}:{port}"

    def cli(self, *arguments: object, stdin: str = "") -> str:
        return execute("platform", *arguments, "--profile", self.name, stdin=stdin)

    def initialize(self) -> None:
        """Gives the site a new cluster id, CA and administrator password."""
        shutil.rmtree(self.directory, ignore_errors=True)
        execute("platform", "cluster", "init", self.address, "--out", self.directory)
        execute("platform", "profiles", "set", self.name, "--command-config", self.directory / "admin.properties")

    def start(self) -> None:
        execute("ip", "link", "set", self.name, "up")
        bundle = self.directory / f"{self.address}.bundle"
        command = ["platform", "server", bundle, properties_file(*HOST_CONFIGS), "--data-dir", self.data]
        self._server = Process("ip", "netns", "exec", self.name, *command)
        self._server.log = self._server.log.rename(f"{self.name}-{time.strftime('%H%M%S')}.txt")

    def wait_until_ready(self) -> None:
        assert self._server
        self._server.wait_for("^ready$")

    def isolate_from(self, other: "Site") -> None:
        execute("ip", "-n", self.name, "route", "add", "blackhole", other.address)

    def destroy(self, is_silent: bool = False) -> None:
        """A silent site drops packets, as after a power failure. Any other site refuses connections."""
        if not self._server:
            return
        server, self._server = self._server, None
        if is_silent:
            execute("ip", "link", "set", self.name, "down")
        server.kill()
        wait_for(f"the processes of {self.name} to exit", lambda: not execute("ip", "netns", "pids", self.name))
        execute("ip", "-n", self.name, "route", "flush", "type", "blackhole")
        shutil.rmtree(self.data, ignore_errors=True)


@dataclass(frozen=True)
class Client(Login):
    """A user with a password, or an API key, and the site that it connects to."""

    site: Site

    def kafka(self) -> dict[str, object]:
        # librdkafka reports a partition's end only after an empty fetch, which a long wait prevents under load.
        return {**super().kafka(), "bootstrap.servers": self.site.servers, "fetch.wait.max.ms": 20}

    def call(self, method: str, port: int, path: str, body: object = None, key: str | None = None) -> Any:
        """Retries an outage while the site runs. `key` is the idempotency key."""
        login = base64.b64encode(f"{self.key_id}:{self.secret}".encode()).decode()
        headers = {"Content-Type": "application/json", "Authorization": f"Basic {login}", "Idempotency-Key": key}
        data = None if body is None else json.dumps(body)
        url, ca = self.site.url(port) + path, str(self.site.ca_file)
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while self.site.is_running:
            try:
                response = _session(self.ca).request(method, url, data=data, headers=headers, verify=ca, timeout=15)
                if response.ok:
                    return response.json() if response.content else None
                if response.status_code < 500 and "Retry-After" not in response.headers:
                    raise ApiError(response)
                problem = response.text
            except requests.RequestException as error:
                problem = str(error)
            if time.monotonic() > deadline:
                raise BenchmarkError(f"{method} {url} failed for {TIMEOUT_SECONDS} s: {problem}")
            time.sleep(0.2)
        raise SiteLostError(f"{method} {url} failed, because the site was destroyed.")

    def can_authenticate(self) -> bool:
        try:
            self.call("GET", REST, "/v3/topics")
        except ApiError as error:
            if error.status != 401:
                raise
            return False
        return True

    def sql(self, statement: str) -> Any:
        return self.call("POST", SQL, "/ksql", {"ksql": statement})[0]


def install(binary: Path) -> None:
    """Makes the manual's commands use this binary, and keeps their profiles in the working directory."""
    Path("bin").mkdir()
    Path("bin/platform").symlink_to(binary)
    os.environ["PATH"] = f"{Path.cwd()}/bin:{os.environ['PATH']}"


def _address(name: str) -> str:
    return f"10.20.0.{PROFILES.index(name) + 1}"


def _session(ca: str) -> requests.Session:
    """A session is not thread-safe, and its connections keep the CA with which they were opened."""
    sessions = vars(_thread)
    if ca not in sessions:
        sessions[ca] = requests.Session()
        sessions[ca].trust_env = False
    return sessions[ca]


_thread = threading.local()
