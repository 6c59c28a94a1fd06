"""HTTP queues and webhooks with 1 KB records. Each measurement has a new broker and a new `platform api`."""

import contextlib
import http.client
import json
import resource
import select
import time
from typing import Any

from harness.cluster import Cluster
from harness.process import BenchmarkError, Process, execute, flags, request
from harness.programs import built, java
from harness.proxy import Proxy, start_proxy, wrk
from harness.run import Run

PARTITIONS = 4
BATCH = 100
CONCURRENCY = 16
VALUE = "x" * 1000
DAY_MS = 86_400_000
CONFIGS = ["share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1"]


def measure(run: Run) -> None:
    # Each waiting caller needs a socket.
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    for workload in [measure_workers, measure_webhook, measure_waiting, measure_delayed]:
        with (
            Cluster(run.platform, configs=CONFIGS) as cluster,
            start_proxy(cluster, webhook_allowed_targets="127.0.0.0/8") as proxy,
        ):
            workload(run, cluster, proxy)


def measure_workers(run: Run, cluster: Cluster, proxy: Proxy) -> None:
    records, count = run.size.messages, run.size.workers
    label = f"Receive and acknowledge, {count} workers, batches of {BATCH}, next to Java's share consumer: records/s"
    create_queue(cluster, proxy, "http")
    cluster.create_topic("java", PARTITIONS)
    with (
        start_workers(proxy, "http", workers=count, batch=BATCH) as ours,
        Process(*java("ShareWorkers", cluster.servers, "java", count, BATCH), piped=True) as theirs,
    ):
        theirs.receive()
        sides = {run.peer: ("java", theirs), run.platform: ("http", ours)}

        def drain(topic: str, workers: Process) -> float:
            fill(cluster, topic, records)
            workers.send(records)
            return records / float(workers.receive())

        for side in run.turns(list(sides), run.size.warmup_rounds):
            drain(*sides[side])
        for side in run.turns(list(sides)):
            run.record(side, label, drain(*sides[side]))
    require_status(proxy, "http")


def measure_webhook(run: Run, cluster: Cluster, proxy: Proxy) -> None:
    label = f"Webhook, {CONCURRENCY} concurrent requests, next to `wrk`: deliveries/s"
    with Process(built("Load"), "webhook-endpoint") as endpoint:
        url = endpoint.wait_for(r"^ready: (\S+)")[1] + "/"
        sample = deliver(cluster, proxy, "warmup", url, run.size.deliveries * run.size.warmup_rounds)
        script = "\n".join(f'wrk.headers["{name}"] = [[{value}]]' for name, value in sample["headers"].items())

        def post() -> float:
            return wrk(url, sample["body"], CONCURRENCY, run.size.seconds, script)[1]

        post()
        for turn, side in enumerate(run.turns([run.peer, run.platform])):
            if side.is_peer:
                run.record(side, label, post())
                continue
            report = deliver(cluster, proxy, f"webhook-{turn}", url, run.size.deliveries)
            run.record(side, label, run.size.deliveries / report["seconds"])


def deliver(cluster: Cluster, proxy: Proxy, name: str, url: str, records: int) -> Any:
    """Pushes a backlog to the endpoint, and returns the endpoint's report."""
    create_queue(cluster, proxy, name)
    fill(cluster, name, records)
    request("DELETE", url)
    webhook = proxy.url(f"/v3/queues/{name}/webhook")
    request("PUT", webhook, {"url": url, "max_concurrency": CONCURRENCY})
    proxy.process.wait_until(lambda: request("GET", url)["count"] >= records, interval=0.25)
    require_status(proxy, name)
    request("DELETE", webhook)
    return request("GET", url)


def measure_waiting(run: Run, cluster: Cluster, proxy: Proxy) -> None:
    create_queue(cluster, proxy, "waiting")
    body = json.dumps({"max_records": 1, "wait_ms": 60_000})
    callers = [http.client.HTTPConnection(proxy.address, timeout=90) for _ in range(run.size.callers)]
    responses = select.poll()
    with contextlib.ExitStack() as stack:
        for caller in callers:
            stack.callback(caller.close)
            caller.request("POST", "/v3/queues/waiting/messages:receive", body, {"Content-Type": "application/json"})
            responses.register(caller.sock, select.POLLIN)
        if responses.poll(run.size.seconds * 1000):
            raise BenchmarkError("A caller got a response while the queue was empty.")
        fill(cluster, "waiting", len(callers))
        for caller in callers:
            response = json.load(caller.getresponse())
            if len(response.get("data", [])) != 1:
                raise BenchmarkError(f"A waiting caller got no message: {response}")
    record_memory(run, proxy, f"{len(callers):,} waiting callers")


def measure_delayed(run: Run, cluster: Cluster, proxy: Proxy) -> None:
    records = run.size.delayed
    create_queue(cluster, proxy, "delayed")
    fill(cluster, "delayed", records)
    with start_workers(proxy, "delayed", workers=run.size.workers, batch=BATCH, delay_ms=DAY_MS) as workers:
        workers.finish(f"{records}\n")
    require_status(proxy, "delayed", delayed=records)
    record_memory(run, proxy, f"{records:,} delayed messages")


def record_memory(run: Run, proxy: Proxy, load: str) -> None:
    run.record(run.platform, f"Proxy with {load}: peak memory, MB", proxy.process.megabytes(peak=True))


def create_queue(cluster: Cluster, proxy: Proxy, name: str) -> None:
    cluster.create_topic(name, PARTITIONS)
    request("PUT", proxy.url(f"/v3/queues/{name}"), {"topic_name": name})


def start_workers(proxy: Proxy, queue: str, **options: object) -> Process:
    return Process(built("Load"), "queue-workers", *flags(rest=proxy.address, queue=queue, **options), piped=True)


def fill(cluster: Cluster, topic: str, records: int) -> None:
    """Produces with the CLI, so that the proxy's memory is that of the queue alone."""
    lines = f'yes {VALUE} | head -n {records} | "$@"'
    execute("sh", "-c", lines, "sh", *cluster.cli_command("produce", topic))


def require_status(proxy: Proxy, name: str, delayed: int = 0) -> None:
    """Checks that no message is left. The share group's lag can trail the acknowledgements."""
    expected = {"backlog": 0, "in_flight": 0, "dead_letters": 0, "delayed": delayed}
    deadline = time.monotonic() + 30
    while True:
        status = request("GET", proxy.url(f"/v3/queues/{name}"))["status"]
        if all(status.get(field) == value for field, value in expected.items()):
            return
        if time.monotonic() > deadline:
            raise BenchmarkError(f"The queue {name} has the status {status}, instead of {expected}.")
        time.sleep(0.1)
