"""The workloads of load/Clients."""

from harness.cluster import Cluster
from harness.programs import load
from harness.run import Run

CONFIGS = ["group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1", "log.segment.delete.delay.ms=0"]


def measure(run: Run) -> None:
    with Cluster(run.platform, configs=CONFIGS) as cluster:
        measure_size(run, cluster, 100, run.size.records)
        measure_size(run, cluster, 1000, run.size.records // 4)


def measure_size(run: Run, cluster: Cluster, size: int, records: int) -> None:
    clients = {run.platform: "platform", run.peer: "confluent"}
    options = {"server": cluster.servers, "bytes": size, "records": records}
    for number, order in enumerate(run.rounds(list(clients))):
        topics = {side: f"{clients[side]}-{size}-{number}" for side in order}
        for side in order:
            cluster.create_topic(topics[side], partitions=4)
            figures = load("client", run=f"{clients[side]}-produce", topic=topics[side], **options)
            run.record_all(side, figures, f"Producing {size:,}-byte records: ")
        # Both consumers read the same batches.
        for side in order:
            figures = load("client", run=f"{clients[side]}-consume", topic=topics[order[0]], **options)
            run.record_all(side, figures, f"Consuming {size:,}-byte records: ")
        for topic in topics.values():
            cluster.cli("topics", "delete", topic, "--permanent")
