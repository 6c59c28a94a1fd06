"""Restarts a killed broker whose records are all in active segments, with none of its files in the page cache."""

import os
from pathlib import Path

from confluent_kafka import Message, Producer

from harness.cluster import Cluster
from harness.process import BenchmarkError, Stopwatch
from harness.run import Run

TOPIC = "stored"
RECORD_BYTES = 1000
MAX_RECOVERY_SECONDS = 280


def measure(run: Run) -> None:
    megabytes, partitions = run.size.megabytes, run.size.partitions
    for side in run.turns(run.sides):
        with Cluster(side) as cluster:
            cluster.nodes[1].wait_until(cluster.has_all_brokers)
            cluster.create_topic(TOPIC, partitions)
            with Stopwatch() as writing:
                p99 = cluster.produce(TOPIC, megabytes * 1_000_000 // RECORD_BYTES, RECORD_BYTES)
            cluster.nodes[1].kill()
            evict(cluster.directory)
            with Stopwatch() as restart:
                cluster.start(1)
                produce_to_each(cluster, partitions)
        run.record(side, f"Writing {megabytes:,} MB to {partitions} partitions, MB/s", megabytes / writing.seconds)
        run.record(side, "p99 of those writes, ms", p99)
        run.record(side, "Start after `kill -9` until every partition accepts a record, s", restart.seconds)


def evict(directory: Path) -> None:
    """The kernel drops only clean pages, so each file is flushed first."""
    for path in filter(Path.is_file, directory.rglob("*")):
        with path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def produce_to_each(cluster: Cluster, partitions: int) -> None:
    def on_delivery(error: object, _: Message) -> None:
        if error is not None:
            raise BenchmarkError(f"a record failed after the restart: {error}")

    producer = Producer({"bootstrap.servers": cluster.servers, "on_delivery": on_delivery})
    for partition in range(partitions):
        producer.produce(TOPIC, b"x", partition=partition)
    if producer.flush(MAX_RECOVERY_SECONDS) > 0:
        raise BenchmarkError("some partitions accepted no record after the restart")
