"""A join and a windowed count must give exact results while their servers are killed."""

import contextlib
import random
import time

from confluent_kafka import Consumer, TopicPartition

from benchmarks.sql import PROPERTIES, SqlServer, broker_with_input, check
from harness.cluster import Cluster
from harness.process import BenchmarkError, free_port
from harness.run import Run

OUTPUTS = {"stream-join": "KILLED_JOIN", "window": "KILLED_WINDOW"}
EXACTLY_ONCE = PROPERTIES | {"processing.guarantee": "exactly_once_v2", "commit.interval.ms": 200}
BID_BYTES = 220
PARTITIONS = 4


def measure(run: Run) -> None:
    bids, kills = run.size.bids, run.size.kills
    chance = random.Random(1)
    with broker_with_input(run) as cluster, contextlib.ExitStack() as stack:

        def start(port: int) -> SqlServer:
            server = stack.enter_context(SqlServer(run.platform, cluster, "kills_", port))
            server.wait_for("^ready")
            return server

        servers = [start(free_port()) for _ in range(3)]
        queries = [servers[0].create(job, output, EXACTLY_ONCE) for job, output in OUTPUTS.items()]
        groups = [servers[0].explain(query)["consumerGroupId"] for query in queries]
        # The quota makes the input last for all kills.
        rate = bids * BID_BYTES // (run.size.seconds_per_kill * kills)
        alter_quotas(cluster, groups, "--add", f"consumer_byte_rate={rate}")
        for _ in range(kills):
            time.sleep(chance.uniform(0.2, 2))
            victim = servers.pop(0)
            victim.kill()
            servers.append(start(victim.port))
        progress = max(committed(cluster, group) for group in groups) / bids
        if progress >= 1:
            raise BenchmarkError("A query finished before the last kill. Raise --set seconds_per_kill.")
        alter_quotas(cluster, groups, "--remove", "consumer_byte_rate")
        servers[0].wait_until(lambda: all(committed(cluster, group) >= bids for group in groups), interval=1)
        for job, output in OUTPUTS.items():
            check(run, cluster, job, output)
    run.record(run.platform, f"Exact results after {kills} kills: input committed at the last kill, %", 100 * progress)


def alter_quotas(cluster: Cluster, groups: list[str], *change: str) -> None:
    for group in groups:
        cluster.cli("quotas", "alter", "--client-id", f"{group}-consumer", *change)


def committed(cluster: Cluster, group: str) -> int:
    configs = {"bootstrap.servers": cluster.servers, "group.id": group, "isolation.level": "read_uncommitted"}
    with contextlib.closing(Consumer(configs)) as consumer:
        partitions = consumer.committed([TopicPartition("bids", index) for index in range(PARTITIONS)])
        return sum(max(0, partition.offset) for partition in partitions)
