"""PostgreSQL and S3 servers, on loopback by default."""

import functools
import http.server
import json
import os
import shutil
import subprocess
import sys
import threading
import time
import urllib.parse
from typing import Self

from harness.process import Process, execute, free_port, new_directory
from harness.programs import POSTGRES, ROOT


class Postgres:
    """PostgreSQL with its default durability and logical replication."""

    def __init__(self, host: str = "127.0.0.1") -> None:
        self.host = host

    def __enter__(self) -> Self:
        self.port = free_port()
        self._directory = new_directory()
        # PostgreSQL does not run as root.
        self._owner = "postgres" if os.geteuid() == 0 else None
        if self._owner:
            self._directory.parent.chmod(0o711)
            shutil.chown(self._directory, self._owner)
        self._control("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
        (self._directory / "data/pg_hba.conf").write_text("host all all samenet trust\n")
        options = f"-p {self.port} -k '' -h {self.host} -c wal_level=logical -c max_wal_size=4GB"
        self._control("pg_ctl", "start", "-w", "-l", "log", "-o", options)
        return self

    def __exit__(self, *_: object) -> None:
        self._control("pg_ctl", "stop", "-m", "immediate")
        shutil.rmtree(self._directory)

    def client(self, program: str, *arguments: str, stdin: str = "") -> str:
        address = ["-h", self.host, "-p", self.port, "-U", "postgres", "-d", "postgres"]
        return execute(f"{POSTGRES}/{program}", *address, *arguments, stdin=stdin).strip()

    def sql(self, *statements: str) -> str:
        return self.client("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", stdin=";\n".join(statements))

    def _control(self, program: str, *arguments: str) -> None:
        command = [f"{POSTGRES}/{program}", *arguments, "-D", f"{self._directory}/data"]
        subprocess.run(command, user=self._owner, cwd=self._directory, stdout=subprocess.DEVNULL, check=True)


class S3(Process):
    """OpenStack Swift with its S3 API."""

    KEY_ID = "platform:tester"
    SECRET = "secret"

    def __init__(self) -> None:
        script = ROOT / "tests/Testing/S3/swift_s3.py"
        super().__init__(sys.executable, "-u", script, new_directory(), self.SECRET, piped=True)

    @functools.cached_property
    def address(self) -> str:
        return f"127.0.0.1:{json.loads(self.receive())['port']}"

    @property
    def bucket(self) -> str:
        # Only a URL can give curl a key id that has a colon.
        return f"http://{urllib.parse.quote(self.KEY_ID)}:{self.SECRET}@{self.address}/bucket"

    def curl(self, *arguments: object) -> None:
        signing = ["--aws-sigv4", "aws:amz:us-east-1:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        execute("curl", "-fsS", *signing, *arguments)


class DistantS3(http.server.ThreadingHTTPServer):
    """Answers each request after 100 ms. It keeps the names of the objects, and discards their content."""

    LATENCY_SECONDS = 0.1
    request_queue_size = 128

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_PUT(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            is_taken = self.path in self.server.names and "If-None-Match" in self.headers
            self.server.names.add(self.path)
            self.reply(412 if is_taken else 200)

        def do_HEAD(self) -> None:
            self.reply(200 if self.path in self.server.names else 404)

        def reply(self, status: int) -> None:
            time.sleep(DistantS3.LATENCY_SECONDS)
            self.send_response_only(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.address = f"127.0.0.1:{self.server_port}"
        self.names: set[str] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
