"""The balancer heals a killed broker under a producer's load. Then BenchmarkDotNet measures its planning time."""

import subprocess

from harness.cluster import Cluster
from harness.process import Stopwatch, flags
from harness.programs import built
from harness.run import Run

TOPIC = "healed"
LOST = 4
RATE = 1000
RECORD_BYTES = 500


def measure(run: Run) -> None:
    for side in run.turns([run.platform]):
        with Cluster(side, LOST) as cluster:
            measure_healing(run, cluster)
    subprocess.run([built("Micro"), *flags(filter="*BalancerBenchmarks*")], check=True)


def measure_healing(run: Run, cluster: Cluster) -> None:
    def latency() -> float:
        return cluster.produce(TOPIC, RATE * run.size.seconds, 100, throughput=RATE)

    def configure(*configs: str) -> None:
        cluster.cli("configs", "alter", "--broker", "default", *(word for one in configs for word in ("--set", one)))

    cluster.create_topic(TOPIC, run.size.partitions, replicas=3)
    cluster.produce(TOPIC, run.size.records, RECORD_BYTES)
    on_lost_broker = {name for broker, name in replica_sizes(cluster) if broker == LOST}
    cluster.nodes.pop(LOST).kill()
    # The first run includes the elections.
    latency()
    before = latency()
    placed = replica_sizes(cluster)
    configure("platform.balancer.heal.after.ms=0", "platform.balancer.mode=heal")
    with Stopwatch() as clock:
        cluster.nodes[1].wait_until(lambda: replica_sizes(cluster).keys() != placed.keys(), interval=1)
        during = latency()
        cluster.nodes[1].wait_until(lambda: all(one["id"] != LOST for one in cluster.query("brokers", "list")), 1)
    sizes = replica_sizes(cluster)
    copied = sum(size for replica, size in sizes.items() if replica not in placed)
    lost = sum(max(size for (_, name), size in sizes.items() if name == one) for one in on_lost_broker)
    side = cluster.side
    run.record(side, "Bytes of new replicas, relative to the replicas of the lost broker", copied / lost)
    run.record(side, "Produce p99 before healing, ms", before)
    run.record(side, "Produce p99 while healing, ms", during)
    run.record(side, "Produce p99 while healing, relative to before", during / before)
    run.record(side, "Duration of healing, s", clock.seconds)


def replica_sizes(cluster: Cluster) -> dict[tuple[int, str], int]:
    rows = cluster.query("log-dirs", "describe", "--topic", TOPIC)
    return {(row["broker"], row["replica"]): row["bytes"] for row in rows if row.get("replica")}
