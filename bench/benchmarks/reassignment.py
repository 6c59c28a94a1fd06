"""A producer's latency before and during a throttled reassignment to an empty broker."""

from harness.cluster import Cluster
from harness.process import Process, Stopwatch
from harness.run import Run

TOPICS = ["grow-1", "grow-2"]
RATE = 1000


def measure(run: Run) -> None:
    def latency(cluster: Cluster) -> float:
        return cluster.produce(TOPICS[0], RATE * run.size.seconds, 100, throughput=RATE)

    for side in run.turns(run.builds):
        with Cluster(side, 4, ["auto.leader.rebalance.enable=true"]) as cluster:
            for topic in TOPICS:
                cluster.create_topic(topic, run.size.partitions // len(TOPICS), replicas=2)
                cluster.produce(topic, run.size.records // len(TOPICS), 500)
            cluster.cli("brokers", "drain", 4)
            run.record(side, "Produce p99 before the reassignment, ms", latency(cluster))
            cluster.cli("brokers", "undrain", 4)
            with Stopwatch() as clock, Process(*cluster.cli_command("rebalance", "run", "--throttle", 20)) as rebalance:
                run.record(side, "Produce p99 during the reassignment, ms", latency(cluster))
                rebalance.finish()
            run.record(side, "Duration of the reassignment, s", clock.seconds)
