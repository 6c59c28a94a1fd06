"""Single 1 KB records through v3, with a new Idempotency-Key each and without one, to the same proxy."""

import json
import uuid

from harness.cluster import CLUSTER_ID, Cluster
from harness.process import BenchmarkError, request
from harness.proxy import Proxy, start_proxy, wrk
from harness.run import Run

CONNECTIONS = 16
PARTITIONS = 4
BODY = json.dumps({"value": {"type": "STRING", "data": "x" * 1000}})
# Both sides build a header for each request, so that wrk costs them the same.
SCRIPT = """
local count = 0
function request()
    count = count + 1
    wrk.headers["{header}"] = "{prefix}-" .. count
    return wrk.format()
end
"""


def measure(run: Run) -> None:
    headers = {run.peer: "X-Ignored-Header", run.platform: "Idempotency-Key"}
    with Cluster(run.platform) as cluster, start_proxy(cluster) as proxy:
        cluster.create_topic("bench", PARTITIONS)
        for header in headers.values():
            produce(proxy, header, run.size.warmup)
        for side in run.turns(list(headers)):
            before = proxy.process.cpu_seconds() + cluster.cpu_seconds()
            count, rate = produce(proxy, headers[side], run.size.seconds)
            cpu = proxy.process.cpu_seconds() + cluster.cpu_seconds() - before
            figures = {"records/s": rate, "records per CPU second of proxy and broker": count / cpu}
            run.record_all(side, figures, f"v3 produce with a key, 1 KB records, {CONNECTIONS} connections: ")


def produce(proxy: Proxy, header: str, seconds: int) -> tuple[int, float]:
    before = count_records(proxy)
    script = SCRIPT.format(header=header, prefix=uuid.uuid4())
    url = proxy.url(f"/v3/clusters/{CLUSTER_ID}/topics/bench/records")
    count, rate = wrk(url, BODY, CONNECTIONS, seconds, script)
    # A rejected record and a replayed response also have the status 200.
    if (stored := count_records(proxy) - before) < count:
        raise BenchmarkError(f"{count} requests stored only {stored} records.")
    return count, rate


def count_records(proxy: Proxy) -> int:
    urls = (proxy.url(f"/topics/bench/partitions/{partition}/offsets") for partition in range(PARTITIONS))
    return sum(request("GET", url)["end_offset"] for url in urls)
