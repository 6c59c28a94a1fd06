"""A cluster link from a distant Apache Kafka with many partitions."""

import contextlib
import os
import time
from collections.abc import Iterator

from confluent_kafka import OFFSET_END, Producer, TopicPartition

from benchmarks.link import fill, log_bytes, wait_for_records
from harness.cluster import Cluster, Side
from harness.process import Stopwatch
from harness.relay import Relay
from harness.run import Run
from harness.worker import Worker, start_worker

TOPICS = [f"wide{number}" for number in range(10)]
TRICKLE_RATE = 50
TRICKLE_BYTES = 200
# Each poll costs the target CPU time, which the copy would lack.
POLL_SECONDS = 0.2


def measure(run: Run) -> None:
    partitions = run.size.partitions // len(TOPICS)
    apache = Side("Apache Kafka", run.platform.binary, is_peer=True)
    with Relay(run.size.latency) as relay, Cluster(apache, relay=relay) as source:
        records = sum(fill(source, topic, partitions, run.size.megabytes / len(TOPICS)) for topic in TOPICS)
        record_bytes = sum(log_bytes(source, topic) for topic in TOPICS) / records
        for side in run.turns(run.builds):
            with start_link(side, source.servers) as worker:
                near, _ = copy_rates(worker, partitions, records, record_bytes)
            with start_link(side, relay.address) as worker:
                far, cpu = copy_rates(worker, partitions, records, record_bytes)
                traffic = traffic_ratio(source, relay, worker, run.size.seconds)
                figures = {
                    "Traffic next to the records, at 10 kB/s": traffic,
                    "Throughput without latency, MB/s": near,
                    "Throughput with latency, MB/s": far,
                    "Throughput with latency, next to none": far / near,
                    "CPU seconds per GB, with latency": cpu,
                    "Peak memory with latency, MB": worker.process.megabytes(peak=True),
                }
            run.record_all(side, figures)


@contextlib.contextmanager
def start_link(side: Side, servers: str) -> Iterator[Worker]:
    # The copy must not pay for earlier writes.
    os.sync()
    with start_worker(side) as worker:
        config = {"source.cluster.bootstrap.servers": servers, "topics": ",".join(TOPICS)}
        worker.create("copy", "ClusterLinkConnector", config)
        worker.wait_for_tasks(1)
        yield worker


def copy_rates(worker: Worker, partitions: int, records: int, record_bytes: float) -> tuple[float, float]:
    """Returns MB/s and the worker's CPU seconds per GB. The first third of the copy is the warm-up."""
    asked = [TopicPartition(topic, one, OFFSET_END) for topic in TOPICS for one in range(partitions)]

    def wait_for(wanted: int) -> int:
        def copied() -> int:
            count = sum(max(0, end.offset) for end in worker.consumer.offsets_for_times(asked, 60))
            return count if count >= wanted else 0

        return worker.process.wait_until(copied, POLL_SECONDS)

    def has_topics() -> bool:
        listed = worker.consumer.list_topics().topics
        return all(topic in listed and len(listed[topic].partitions) == partitions for topic in TOPICS)

    worker.process.wait_until(has_topics, POLL_SECONDS)
    warm = wait_for(records // 3)
    before = worker.process.cpu_seconds()
    with Stopwatch() as clock:
        wait_for(records)
    megabytes = max(1, records - warm) * record_bytes / 1e6
    return megabytes / clock.seconds, (worker.process.cpu_seconds() - before) * 1000 / megabytes


def traffic_ratio(source: Cluster, relay: Relay, worker: Worker, seconds: int) -> float:
    """One partition receives records. Returns the bytes of both directions for each byte of their values."""
    producer = Producer({"bootstrap.servers": source.servers, "log_level": 0})

    def send(count: int) -> None:
        end = worker.end_offset(TOPICS[0]) + count
        begin = time.monotonic()
        for number in range(count):
            time.sleep(max(0, begin + number / TRICKLE_RATE - time.monotonic()))
            producer.produce(TOPICS[0], os.urandom(TRICKLE_BYTES), partition=0)
        producer.flush()
        wait_for_records(worker, TOPICS[0], 1, end)

    send(2 * TRICKLE_RATE)
    before = relay.bytes
    send(seconds * TRICKLE_RATE)
    return (relay.bytes - before) / (seconds * TRICKLE_RATE * TRICKLE_BYTES)
