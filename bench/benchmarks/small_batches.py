"""The cluster of `production` with equal requests, each with one record for every partition of its broker."""

import contextlib

from benchmarks.production import NODES, LoadedCluster
from harness.run import Run


def measure(run: Run) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {side: LoadedCluster(stack, side, NODES * run.size.partitions) for side in run.builds}
        for cluster in clusters.values():
            cluster.load(run.size.rate, run.size.warmup, linger="flush")
        for side in run.turns(run.builds):
            run.record_all(side, clusters[side].load(run.size.rate, run.size.seconds, linger="flush"))
