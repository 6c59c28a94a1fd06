"""The routes below /v3/topics with 1 KB records: a backlog on 12 partitions, single posts and uploads."""

import concurrent.futures
import http.client
import json
import re
import resource
import urllib.request
from pathlib import Path

from harness.cluster import Cluster
from harness.process import BenchmarkError, Process, Stopwatch, execute, free_port, new_directory
from harness.programs import built
from harness.proxy import Proxy, start_proxy, wrk
from harness.run import Run

PARTITIONS = 12
CONNECTIONS = 64
LINE = json.dumps({"text": "x" * 988})
V2 = "application/vnd.kafka.v2+json"


class Client:
    """One connection. It does not parse records, so that its own time hides no difference."""

    def __init__(self, proxy: Proxy) -> None:
        self._connection = http.client.HTTPConnection(proxy.address, timeout=120)

    def call(self, method: str, path: str, body: object = None, media_type: str = "application/json") -> bytes:
        text = None if body is None else json.dumps(body).encode()
        self._connection.request(method, path, text, {"Content-Type": media_type})
        response = self._connection.getresponse()
        content = response.read()
        if response.status >= 300:
            raise BenchmarkError(f"{method} {path}: {content.decode()}")
        return content

    def poll(self, topic: str, group: str, page_records: int, records: int) -> int:
        """Polls and commits at least that many records, and returns their number."""
        path, position, count = f"/v3/topics/{topic}/records", None, 0
        while count < records:
            poll = {"group": group, "max_records": page_records, "max_bytes": 2 << 20, "position": position}
            page = self.call("POST", f"{path}:poll", poll)
            position = page.split(b'"position":"', 1)[1].split(b'"', 1)[0].decode()
            count += page.count(b'"offset":')
            self.call("POST", f"{path}:commit", {"group": group, "position": position})
        return count


def measure(run: Run) -> None:
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    file = new_directory() / "records.ndjson"
    file.write_text(f"{LINE}\n" * run.size.records)
    metrics = f"127.0.0.1:{free_port()}"
    configs = [f"platform.http.listener={metrics}", "group.initial.rebalance.delay.ms=0"]
    with Cluster(run.platform, configs=configs) as cluster:
        for name, batch_bytes in [("small", 16_000), ("large", 1_000_000)]:
            cluster.create_topic(name, PARTITIONS)
            options = ["-X", f"batch.size={batch_bytes}", "-X", "linger.ms=500", "-X", "sticky.partitioning.linger.ms=0"]
            execute("kcat", "-P", "-b", cluster.servers, "-t", name, *options, "-l", file)
        with start_proxy(cluster) as proxy:
            measure_fetched_bytes(run, proxy, metrics)
            measure_polls(run, proxy)
            measure_posts(run, cluster, proxy)
            measure_upload(run, cluster, proxy, file)
        measure_memory(run, cluster)


def measure_fetched_bytes(run: Run, proxy: Proxy, metrics: str) -> None:
    def sent_bytes() -> float:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{metrics}/metrics") as page:
            return float(re.search(r"^\w+alltopics_bytesout_total\S* (\S+)", page.read().decode(), re.MULTILINE)[1])

    ratios = []
    for topic in ["small", "large"]:
        for page_records in [10, 100, 1000]:
            before = sent_bytes()
            count = Client(proxy).poll(topic, f"{topic}-{page_records}", page_records, run.size.records // 20)
            ratios.append((sent_bytes() - before) / (count * len(LINE)))
    label = "Bytes fetched for each delivered byte, at worst, in pages of 10 to 1,000 and batches up to 1 MB"
    run.record(run.platform, label, max(ratios))


def measure_polls(run: Run, proxy: Proxy) -> None:
    client, records = Client(proxy), run.size.records // 2
    for turn, side in enumerate(run.turns([run.peer, run.platform], run.size.rounds + 1)):
        group = f"group-{turn}"
        read = (lambda *sizes: read_instance(client, *sizes)) if side.is_peer else client.poll
        if side.is_peer:
            create_instance(client, group)
        read("small", group, 100, 1)
        with Stopwatch() as watch:
            count = read("small", group, 100, records)
        # The first round is the warm-up.
        if turn >= 2:
            label = "Poll and commit in pages of 100, next to a v2 consumer instance: records/s"
            run.record(side, label, count / watch.seconds)


def create_instance(client: Client, group: str) -> None:
    config = {"name": "a", "format": "json", "auto.offset.reset": "earliest", "auto.commit.enable": "false"}
    client.call("POST", f"/consumers/{group}", config, V2)
    client.call("POST", f"/consumers/{group}/instances/a/subscription", {"topics": ["small"]}, V2)


def read_instance(client: Client, _topic: str, group: str, page_records: int, records: int) -> int:
    instance, count = f"/consumers/{group}/instances/a", 0
    while count < records:
        count += client.call("GET", f"{instance}/records?max_bytes={page_records * len(LINE)}").count(b'"offset":')
        client.call("POST", f"{instance}/offsets", media_type=V2)
    return count


def measure_posts(run: Run, cluster: Cluster, proxy: Proxy) -> None:
    cluster.create_topic("posts", PARTITIONS)
    with Process(built("Load"), "webhook-endpoint") as endpoint:
        urls = {run.peer: endpoint.wait_for(r"^ready: (\S+)")[1], run.platform: proxy.url("/v3/topics/posts/values")}
        for url in urls.values():
            wrk(url, LINE, CONNECTIONS, run.size.warmup)
        for side in run.turns(list(urls)):
            label = f"Single posts over {CONNECTIONS} connections, next to an empty Kestrel endpoint: requests/s"
            run.record(side, label, wrk(urls[side], LINE, CONNECTIONS, run.size.seconds)[1])


def measure_upload(run: Run, cluster: Cluster, proxy: Proxy, file: Path) -> None:
    cluster.create_topic("uploads", PARTITIONS)
    upload(proxy, f"cat {file}", run.size.records)
    for side in run.turns([run.peer, run.platform]):
        with Stopwatch() as watch:
            if side.is_peer:
                execute("kcat", "-P", "-b", cluster.servers, "-t", "uploads", "-l", file)
            else:
                upload(proxy, "true", run.size.records, source=file)
        run.record(side, "NDJSON upload, next to `kcat -P`: records/s", run.size.records / watch.seconds)


def upload(proxy: Proxy, lines: str, records: int, source: object = "-") -> None:
    url = proxy.url("/v3/topics/uploads/values")
    curl = f"curl -sS --noproxy '*' -X POST -H 'Content-Type: application/x-ndjson' -T {source} {url}"
    result = json.loads(execute("sh", "-c", f"{lines} | {curl}"))
    if result.get("count") != records:
        raise BenchmarkError(f"An upload of {records} records returned {result}.")


def measure_memory(run: Run, cluster: Cluster) -> None:
    with start_proxy(cluster) as proxy:
        upload(proxy, f"yes '{LINE}' | head -n {run.size.uploaded}", run.size.uploaded)
        label = f"Proxy with an upload of {run.size.uploaded // 1000:,} MB: peak memory, MB"
        run.record(run.platform, label, proxy.process.megabytes(peak=True))
    with start_proxy(cluster) as proxy, concurrent.futures.ThreadPoolExecutor(run.size.pollers) as pool:
        list(pool.map(lambda number: Client(proxy).poll("large", f"many-{number}", 100, 500), range(run.size.pollers)))
        label = f"Proxy with {run.size.pollers:,} pollers on a backlog: peak memory, MB"
        run.record(run.platform, label, proxy.process.megabytes(peak=True))
