"""The processes of the Connect benchmark. Each listens on loopback and ends with its `with` block."""
import contextlib
import glob
import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

JSON_CONVERTER = "org.apache.kafka.connect.json.JsonConverter"


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def wait_until(condition, timeout=900):
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"the condition did not hold within {timeout} s")
        time.sleep(0.05)


class Process(contextlib.AbstractContextManager):
    def __init__(self, command, **options):
        self.process = subprocess.Popen(command, **options)

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def cpu_seconds(self):
        with open(f"/proc/{self.process.pid}/stat") as stat:
            return sum(map(int, stat.read().split()[13:15])) / os.sysconf("SC_CLK_TCK")

    def megabytes(self, field="VmRSS"):
        with open(f"/proc/{self.process.pid}/status") as status:
            return next(int(line.split()[1]) for line in status if line.startswith(field)) / 1024


class Worker(Process):
    """A distributed worker of Platform or Apache Kafka. Each group has its own internal topics."""

    def __init__(self, options, group, is_java=False):
        self.port = free_port()
        configs = [f"group.id={group}", f"config.storage.topic={group}-configs", f"offset.storage.topic={group}-offsets",
                   f"status.storage.topic={group}-status", "offset.flush.interval.ms=1000"]
        if is_java:
            command = [options.java_worker, options.broker, str(self.port), options.work, *configs]
        else:
            configs += [f"bootstrap.servers={options.broker}", f"listeners=http://127.0.0.1:{self.port}", f"plugin.path={options.work}/plugins",
                        f"key.converter={JSON_CONVERTER}", f"value.converter={JSON_CONVERTER}"]
            command = [options.platform, "connect", f"{options.work}/{self.port}.properties"]
            with open(command[-1], "w") as properties:
                properties.write("\n".join(configs))
        with open(f"{options.work}/{self.port}.log", "w") as log:
            super().__init__(command, stdout=log, stderr=log)
        wait_until(self._is_serving)

    def request(self, method, path, body=None):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}", data, {"Content-Type": "application/json"}, method=method)
        try:
            with urllib.request.urlopen(request) as response:
                return json.loads(response.read() or "null")
        except urllib.error.HTTPError as error:
            raise OSError(f"{method} {path}: {error.read().decode()}") from error

    def create(self, name, config):
        self.request("PUT", f"/connectors/{name}/config", config)

    def tasks(self):
        statuses = self.request("GET", "/connectors?expand=status").values()
        return [task for status in statuses for task in status["status"]["tasks"]]

    def wait_for_tasks(self, count):
        wait_until(lambda: sum(task["state"] == "RUNNING" for task in self.tasks()) == count, timeout=120)

    def _is_serving(self):
        if self.process.poll() is not None:
            raise RuntimeError(f"the worker exited with {self.process.returncode}")
        try:
            return self.request("GET", "/connectors") is not None
        except OSError:
            return False


class Postgres(contextlib.AbstractContextManager):
    """PostgreSQL with its default durability and logical replication."""

    def __init__(self, work):
        self.programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
        self.port = free_port()
        self.address = ["-h", "127.0.0.1", "-p", str(self.port), "-U", "postgres"]
        self.directory = tempfile.mkdtemp(dir=work)
        # PostgreSQL does not run as root.
        self.owner = "postgres" if os.geteuid() == 0 else None
        if self.owner:
            shutil.chown(self.directory, self.owner)
        self._control("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
        self._control("pg_ctl", "start", "-w", "-l", "log", "-o", f"-p {self.port} -k '' -h 127.0.0.1 -c wal_level=logical -c max_wal_size=4GB")

    def __exit__(self, *_):
        self._control("pg_ctl", "stop", "-m", "immediate")
        shutil.rmtree(self.directory)

    def run(self, sql):
        command = [f"{self.programs}/psql", "-XAtq", "-v", "ON_ERROR_STOP=1", *self.address]
        return subprocess.run(command, input=sql, text=True, stdout=subprocess.PIPE, check=True).stdout.strip()

    def _control(self, program, *arguments):
        command = [f"{self.programs}/{program}", *arguments, "-D", f"{self.directory}/data"]
        subprocess.run(command, user=self.owner, cwd=self.directory, stdout=subprocess.DEVNULL, check=True)


class S3(Process):
    """OpenStack Swift with its S3 API."""

    KEY_ID = "platform:tester"
    SECRET = "secret"

    def __init__(self, work):
        command = ["/usr/bin/python3", "-u", "tests/Testing/S3/swift_s3.py", tempfile.mkdtemp(dir=work), self.SECRET]
        super().__init__(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        address = f"127.0.0.1:{json.loads(self.process.stdout.readline())['port']}"
        self.url = f"http://{address}"
        # Only a URL can give curl a key id that has a colon.
        self.bucket = f"http://{urllib.parse.quote(self.KEY_ID)}:{self.SECRET}@{address}/bucket"

    def curl(self, *arguments):
        command = ["curl", "-fsS", "--aws-sigv4", "aws:amz:us-east-1:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *arguments]
        return subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout
