"""One node under prepared requests and under real clients."""

import contextlib
import uuid
from collections.abc import Callable

from confluent_kafka import Producer

from harness.cluster import SMALL_LOGS, Cluster
from harness.process import BenchmarkError, Stopwatch, execute, flags
from harness.programs import java, load
from harness.run import Run

RECORD_BYTES = 1024
# Producers write to other partitions than the fetched ones, which so stay in the page cache.
PRODUCERS = {"connections": 4, "in_flight": 5, "first_partition": 4}
LOADS = {
    "produce, batches of 16 KB": ("produce", {**PRODUCERS, "batch_bytes": 16_384}),
    "produce, batches of 128 KB": ("produce", {**PRODUCERS, "batch_bytes": 131_072}),
    "produce, batches of 1 MB": ("produce", {**PRODUCERS, "batch_bytes": 1_000_000}),
    "fetch of 1 MB, 16 consumers": ("fetch", {"connections": 16}),
    "ApiVersions calls": ("api-versions", {"connections": 16}),
}


def measure(run: Run) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {side: stack.enter_context(Cluster(side, configs=SMALL_LOGS)) for side in run.sides}
        for cluster in clusters.values():
            warm_up(run, cluster)
        for order in run.rounds(run.sides):
            for name in LOADS:
                for side in order:
                    run.record_all(side, generate(run, clusters[side], name), f"Load generator, {name}: ")
        for side in run.turns(run.sides):
            measure_clients(run, clusters[side])
        for side, cluster in clusters.items():
            run.record(side, "Memory after all loads, MB", cluster.megabytes())


def warm_up(run: Run, cluster: Cluster) -> None:
    # Kafka lists a new partition before it leads it, and the load generator does not retry.
    with contextlib.suppress(BenchmarkError):
        generate(run, cluster, next(iter(LOADS)))
    for name in LOADS:
        generate(run, cluster, name)


def generate(run: Run, cluster: Cluster, name: str) -> dict[str, float]:
    workload, options = LOADS[name]
    sizes = {"seconds": run.size.seconds, "preload_mb": run.size.fetched_mb}
    return load(workload, server=cluster.servers, pid=cluster.nodes[1].pid, **sizes, **options)


def measure_clients(run: Run, cluster: Cluster) -> None:
    def measure_client(name: str, client: Callable[[str, str, int], float], topic: str) -> None:
        before = cluster.cpu_seconds()
        rate = client(cluster.servers, topic, run.size.records)
        cpu = (cluster.cpu_seconds() - before) * 1e6 / run.size.records
        run.record_all(cluster.side, {"records/s": rate, "broker CPU seconds per million records": cpu}, f"{name}: ")

    topic = f"clients-{uuid.uuid4().hex[:6]}"
    cluster.create_topic(topic, config="retention.bytes=-1")
    measure_client("Java producer, defaults", java_produce, topic)
    measure_client("Java consumer, defaults", java_consume, topic)
    measure_client("librdkafka consumer (kcat)", kcat_consume, topic)
    cluster.cli("topics", "delete", topic, "--permanent")
    measure_client("librdkafka producer, acks=1", librdkafka_produce, "bench")


def java_tool(name: str, servers: str, topic: str, records: int, *more: str) -> list[str]:
    options = flags(bootstrap_server=servers, topic=topic, num_records=records)
    return execute(*java("-Xmx512m", f"org.apache.kafka.tools.{name}", *options, *more)).splitlines()[-1].split()


def java_produce(servers: str, topic: str, records: int) -> float:
    options = flags(record_size=RECORD_BYTES, throughput=-1)
    return float(java_tool("ProducerPerformance", servers, topic, records, *options)[3])


def java_consume(servers: str, topic: str, records: int) -> float:
    # The last column is the rate of fetching, without the time that it takes to join the group.
    return float(java_tool("ConsumerPerformance", servers, topic, records)[-1])


def kcat_consume(servers: str, topic: str, records: int) -> float:
    # With its default queue, librdkafka pauses for a second whenever the queue is full.
    queue = ["-X", f"queued.min.messages={records}", "-X", "queued.max.messages.kbytes=1000000"]
    with Stopwatch() as clock:
        execute("kcat", "-C", "-q", "-b", servers, "-t", topic, "-o", "beginning", "-c", records, "-f", "", *queue)
    return records / clock.seconds


def librdkafka_produce(servers: str, topic: str, records: int) -> float:
    def on_delivery(error: object, _message: object) -> None:
        if error is not None:
            raise BenchmarkError(f"librdkafka could not deliver a record: {error}")

    batching = {"acks": 1, "linger.ms": 5, "batch.size": 1_000_000}
    queue = {"queue.buffering.max.messages": 500_000, "queue.buffering.max.kbytes": 1_000_000}
    producer = Producer({"bootstrap.servers": servers, "on_delivery": on_delivery, **batching, **queue})
    value = b"x" * RECORD_BYTES
    producer.produce(topic, value)
    producer.flush()
    sent = 0
    with Stopwatch() as clock:
        while sent < records:
            try:
                producer.produce(topic, value)
                sent += 1
            except BufferError:
                producer.poll(0.05)
        producer.flush()
    return records / clock.seconds
