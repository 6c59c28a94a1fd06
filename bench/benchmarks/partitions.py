"""The cost of many partitions."""

import time
from collections.abc import Callable

from confluent_kafka import Message, Producer

from harness.cluster import Cluster, Side
from harness.process import BenchmarkError, Stopwatch
from harness.run import Run

TOPIC = "single"
RECORD_BYTES = 100
PARTITIONS_PER_TOPIC = 1000
P99 = "p99, ms"
CPU = "broker CPU microseconds per record"


def measure(run: Run) -> None:
    for partitions in (100, run.size.many):
        measure_client(run, "librdkafka", produce_with_librdkafka, partitions)
        measure_client(run, "`platform perf`", produce_with_perf, partitions)
    for side in run.turns(run.builds):
        measure_restarts(run, side)


def measure_client(run: Run, name: str, produce: Callable[[Run, Cluster, int], dict[str, float]], count: int) -> None:
    for side in run.turns(run.builds):
        with Cluster(side, 3, ["min.insync.replicas=2", "log.retention.check.interval.ms=30000"]) as cluster:
            cluster.create_topic(TOPIC, count, 3)
            run.record_all(side, produce(run, cluster, count), f"{name}, {count:,} partitions: ")


def produce_with_perf(run: Run, cluster: Cluster, partitions: int) -> dict[str, float]:
    rate, seconds = run.size.rate, run.size.seconds
    # A batch has room for one record. Otherwise fewer partitions would mean fewer batches.
    options = {"batch_size": 200, "keys": partitions, "throughput": rate}
    cluster.produce(TOPIC, rate * run.size.warmup, RECORD_BYTES, **options)
    records = rate * (seconds + 3)
    before = cluster.cpu_seconds()
    p99 = cluster.produce(TOPIC, records, RECORD_BYTES, warmup_records=rate * 3, **options)
    return {P99: p99, CPU: (cluster.cpu_seconds() - before) * 1e6 / records}


def produce_with_librdkafka(run: Run, cluster: Cluster, partitions: int) -> dict[str, float]:
    """librdkafka sends one request per partition."""
    latencies: list[float] = []

    def on_delivery(error: object, message: Message) -> None:
        if error is not None:
            raise BenchmarkError(f"librdkafka could not deliver a record: {error}")
        latencies.append(message.latency())

    configs = {"bootstrap.servers": cluster.servers, "acks": "all", "linger.ms": 5, "on_delivery": on_delivery}
    producer = Producer(configs)
    producer.list_topics(TOPIC)

    def send(seconds: int) -> None:
        latencies.clear()
        start = time.monotonic()
        sent = 0
        while (elapsed := time.monotonic() - start) < seconds:
            while sent < elapsed * run.size.rate:
                producer.produce(TOPIC, b"x" * RECORD_BYTES, partition=sent % partitions)
                sent += 1
            producer.poll(0)
            time.sleep(0.001)
        producer.flush()

    send(run.size.warmup)
    before = cluster.cpu_seconds()
    send(run.size.seconds)
    count = len(latencies)
    return {P99: sorted(latencies)[count * 99 // 100] * 1000, CPU: (cluster.cpu_seconds() - before) * 1e6 / count}


def measure_restarts(run: Run, side: Side) -> None:
    count, seconds = run.size.stored, run.size.seconds
    prefix = f"One node with {count:,} empty partitions: "
    with Cluster(side) as cluster:
        for first in range(0, count, PARTITIONS_PER_TOPIC):
            cluster.create_topic(f"idle-{first}", min(PARTITIONS_PER_TOPIC, count - first))
        cluster.nodes[1].child.terminate()
        cluster.nodes[1].finish()
        with Stopwatch() as clock:
            cluster.start(1)
        run.record(side, prefix + "startup after a clean shutdown, s", clock.seconds)

        time.sleep(seconds + 5)
        run.record(side, prefix + "memory, MB", cluster.megabytes())
        before = cluster.cpu_seconds()
        time.sleep(seconds)
        run.record(side, prefix + "idle CPU, % of a core", 100 * (cluster.cpu_seconds() - before) / seconds)

        cluster.nodes[1].kill()
        with Stopwatch() as clock:
            cluster.start(1)
        run.record(side, prefix + "startup after `kill -9`, s", clock.seconds)
