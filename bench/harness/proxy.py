"""A REST proxy in its own process, and wrk as its counterpart or client."""

import contextlib
import re
from collections.abc import Iterator
from dataclasses import dataclass

from harness.cluster import Cluster
from harness.process import BenchmarkError, Process, execute, flags, is_serving, new_directory


@dataclass
class Proxy:
    process: Process
    address: str

    def url(self, path: str) -> str:
        return f"http://{self.address}{path}"


@contextlib.contextmanager
def start_proxy(cluster: Cluster, **options: object) -> Iterator[Proxy]:
    arguments = flags(registry_port=0, rest_port=0, **options)
    with Process(cluster.side.binary, "api", "-b", cluster.servers, *arguments) as process:
        proxy = Proxy(process, process.wait_for(r"^ready: .* rest http://([\d.:]+)")[1])
        process.wait_until(lambda: is_serving(proxy.url("/health/ready")))
        yield proxy


def wrk(url: str, body: str, connections: int, seconds: int, script: str = "") -> tuple[int, float]:
    """Posts JSON, and returns the number of responses and their rate. `script` is further Lua code."""
    file = new_directory() / "post.lua"
    lines = ['wrk.method = "POST"', 'wrk.headers["Content-Type"] = "application/json"', f"wrk.body = [==[{body}]==]"]
    file.write_text("\n".join([*lines, script]))
    options = flags(threads=1, connections=connections, duration=seconds, timeout=30, script=file)
    output = execute("wrk", *options, url)
    result = re.search(r"(\d+) requests in.*Requests/sec:\s*([\d.]+)", output, re.DOTALL)
    if not result or "Non-2xx" in output or "Socket errors" in output:
        raise BenchmarkError(f"Requests of wrk failed:\n{output}")
    return int(result[1]), float(result[2])
