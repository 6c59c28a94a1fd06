"""The highest rate of `production` when the clients cannot take the brokers' CPU time."""

import contextlib

from benchmarks.production import LoadedCluster, measure_highest
from harness.run import Run


def measure(run: Run) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {side: LoadedCluster(stack, side, run.size.partitions, pinned=True) for side in run.sides}
        measure_highest(run, clusters)
