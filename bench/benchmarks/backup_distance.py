"""A full and an incremental backup of a distant cluster with many partitions."""

import os
import shutil
from pathlib import Path

from confluent_kafka import Producer

from benchmarks.backup import time_and_memory
from benchmarks.link import fill
from harness.cluster import Cluster, Side
from harness.process import new_directory
from harness.relay import Relay
from harness.run import Run

CHANGED_PARTITIONS = 10
CHANGED_RECORDS = 100
RECORD_BYTES = 200


def measure(run: Run) -> None:
    for side in run.turns(run.builds):
        share = CHANGED_PARTITIONS / run.size.partitions
        _, (narrow, _) = back_up(side, run.size.latency, CHANGED_PARTITIONS, run.size.megabytes * share)
        full, incremental = back_up(side, run.size.latency, run.size.partitions, run.size.megabytes)
        figures = {
            "Full backup, s": full[0],
            "Full backup: peak memory, MB": full[1],
            "Incremental backup, s": incremental[0],
            "Incremental backup: peak memory, MB": incremental[1],
            "Incremental backup, next to a cluster with only the changed partitions": incremental[0] / narrow,
        }
        run.record_all(side, figures)


def back_up(side: Side, latency_ms: int, partitions: int, megabytes: float) -> list[tuple[float, float]]:
    """Returns the seconds and the peak memory of a full backup, and those of the next one."""
    backup = new_directory() / "backup"
    # Each partition must have records, because a backup skips empty ones.
    topics = [f"wide{number}" for number in range(max(1, partitions // 100))]
    with Relay(latency_ms) as relay, Cluster(side, relay=relay) as source:
        for topic in topics:
            fill(source, topic, partitions // len(topics), megabytes / len(topics))
        full = create(side, relay, backup)
        producer = Producer({"bootstrap.servers": source.servers, "log_level": 0})
        for number in range(CHANGED_PARTITIONS * CHANGED_RECORDS):
            producer.produce(topics[0], os.urandom(RECORD_BYTES), partition=number % CHANGED_PARTITIONS)
        producer.flush()
        incremental = create(side, relay, backup)
    shutil.rmtree(backup)
    return [full, incremental]


def create(side: Side, relay: Relay, backup: Path) -> tuple[float, float]:
    return time_and_memory(side.binary, "backup", "create", backup, "-b", relay.address)
