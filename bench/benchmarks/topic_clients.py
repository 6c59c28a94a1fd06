"""The broker's CPU time per request with its table of topic clients, next to without it."""

import contextlib

from harness.cluster import SMALL_LOGS, Cluster
from harness.programs import load
from harness.run import Run

CPU = "broker CPU microseconds per request"
# The table's cost does not depend on the size of a batch, so small batches show it best.
PRODUCERS = {"connections": 4, "in_flight": 5, "first_partition": 4, "batch_bytes": 1100}
LOADS = {"produce": PRODUCERS, "fetch": {"connections": 16}}


def measure(run: Run) -> None:
    configs = {run.platform: SMALL_LOGS, run.peer: [*SMALL_LOGS, "platform.topic.clients.max=0"]}
    with contextlib.ExitStack() as stack:
        clusters = {side: stack.enter_context(Cluster(run.platform, configs=configs[side])) for side in configs}
        for workload in LOADS:
            for cluster in clusters.values():
                generate(cluster, workload, run.size.warmup)
            for side in run.turns(list(clusters)):
                run.record(side, f"{workload}: {CPU}", generate(clusters[side], workload, run.size.seconds))


def generate(cluster: Cluster, workload: str, seconds: int) -> float:
    target = {"server": cluster.servers, "pid": cluster.nodes[1].pid}
    return load(workload, seconds=seconds, preload_mb=8, **target, **LOADS[workload])[CPU]
