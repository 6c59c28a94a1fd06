"""Three secured nodes under the load of java/Load.java."""

import contextlib
import json
import os
import time

from harness import chart
from harness.cluster import Cluster, Side
from harness.process import BenchmarkError, Process
from harness.programs import ROOT, java
from harness.run import Run

TOPIC = "load"
NODES = 3
UNLIMITED = 0
FAILOVER_RATE = 2_000
RATE = "records/s"
P99 = "end-to-end p99, ms"
HIGHEST = "Highest sustained throughput, records/s"
HALF = "At half of Kafka's highest rate: "


class LoadedCluster:
    def __init__(self, stack: contextlib.ExitStack, side: Side, partitions: int, pinned: bool = False) -> None:
        broker_prefix, client_prefix = split_cores() if pinned else ([], [])
        self.cluster = Cluster(side, NODES, secure=True)
        self.cluster.prefixes = dict.fromkeys(range(1, NODES + 1), broker_prefix)
        stack.enter_context(self.cluster)
        self.cluster.nodes[1].wait_until(self.cluster.has_all_brokers)
        self.cluster.create_topic(TOPIC, partitions, NODES, "min.insync.replicas=2")
        self.cluster.nodes[1].wait_until(self._is_balanced)
        command = java("-Xms512m", "-Xmx512m", "Load", self.cluster.client_file, TOPIC, partitions)
        self.clients = stack.enter_context(Process(*client_prefix, *command, piped=True))

    def load(self, rate: float, seconds: int, linger: str = "default") -> dict[str, float]:
        before = self.cluster.cpu_seconds()
        self.clients.send(int(rate), seconds, linger)
        result = json.loads(self.clients.receive())
        return {
            RATE: result["rate"],
            "broker CPU seconds per GB": (self.cluster.cpu_seconds() - before) / result["bytes"] * 1e9,
            "records per produce request": result["per_request"],
            "end-to-end p50, ms": result["p50"],
            P99: result["p99"],
            "memory of the three nodes, MB": self.cluster.megabytes(),
        }

    def gap_after_kill(self, is_controller: bool, seconds: int) -> float:
        controller = self.cluster.query("quorum", "describe")["leaderId"]
        victim = next(node for node in self.cluster.nodes if (node == controller) == is_controller)
        self.clients.send(FAILOVER_RATE, seconds + 5, "default")
        time.sleep(3)
        self.cluster.nodes[victim].kill()
        gap = float(json.loads(self.clients.receive())["gap"])
        self.cluster.start(victim)
        self.cluster.nodes[victim].wait_until(self._is_balanced)
        self.load(FAILOVER_RATE, min(5, seconds))
        return gap

    def _is_balanced(self) -> bool:
        # Both commands can fail while a node starts.
        with contextlib.suppress(BenchmarkError):
            self.cluster.cli("topics", "elect", TOPIC)
        with contextlib.suppress(BenchmarkError):
            partitions = self.cluster.query("topics", "describe", TOPIC)
            return all(len(one["isr"]) == NODES and one["leader"] == one["replicas"][0] for one in partitions)
        return False


def split_cores() -> tuple[list[str], list[str]]:
    """Returns the command prefixes that give one core to all brokers, and the other cores to the clients."""
    first, *others = (str(core) for core in sorted(os.sched_getaffinity(0)))
    if not others:
        raise BenchmarkError("Pinning needs at least two cores.")
    return ["taskset", "-c", first], ["taskset", "-c", ",".join(others)]


def measure(run: Run) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {side: LoadedCluster(stack, side, run.size.partitions) for side in run.sides}
        measure_load(run, clusters)
        if run.writes_page:
            draw_chart(run, clusters)
        measure_failover(run, clusters)


def measure_highest(run: Run, clusters: dict[Side, LoadedCluster]) -> None:
    for cluster in clusters.values():
        cluster.load(UNLIMITED, run.size.warmup)
    for side in run.turns(run.sides):
        run.record(side, HIGHEST, clusters[side].load(UNLIMITED, run.size.seconds)[RATE])


def measure_load(run: Run, clusters: dict[Side, LoadedCluster]) -> None:
    seconds = run.size.seconds
    measure_highest(run, clusters)
    half = run.median(run.peer, HIGHEST) / 2

    # Small batches take other code paths, which the JIT compilers have not seen yet.
    for cluster in clusters.values():
        cluster.load(half / 2, max(1, run.size.warmup // 2))
    for side in run.turns(run.sides):
        run.record_all(side, clusters[side].load(half, seconds), HALF)

    # With this linger.ms, the size of a batch no longer depends on how fast the broker responds.
    for cluster in clusters.values():
        cluster.load(half, seconds, linger="100")
    for side in run.turns(run.sides):
        run.record_all(side, clusters[side].load(half, seconds, linger="100"), "At that rate with `linger.ms=100`: ")


def draw_chart(run: Run, clusters: dict[Side, LoadedCluster]) -> None:
    curves = {}
    for side, cluster in clusters.items():
        points = [(run.median(side, HALF + RATE), run.median(side, HALF + P99))]
        for share in (0.1, 0.3, 0.7, 0.85):
            figures = cluster.load(share * run.median(side, HIGHEST), run.size.seconds)
            points.append((figures[RATE], figures[P99]))
        curves[side.name] = sorted(points)
    (ROOT / "docs/images/latency-and-throughput.svg").write_text(chart.draw(curves))


def measure_failover(run: Run, clusters: dict[Side, LoadedCluster]) -> None:
    for cluster in clusters.values():
        cluster.load(FAILOVER_RATE, min(10, run.size.seconds))
    for label, is_controller in [
        ("Longest gap in acknowledgements after `kill -9` of a leader, ms", False),
        ("The same when that node is also the active controller, ms", True),
    ]:
        for side in run.turns(run.sides, run.size.kills):
            run.record(side, label, clusters[side].gap_after_kill(is_controller, run.size.seconds))
