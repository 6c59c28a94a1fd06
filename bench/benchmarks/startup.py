"""Starts with an empty data directory."""

from harness.cluster import SMALL_LOGS, Cluster
from harness.process import new_directory
from harness.programs import load
from harness.run import Run


def measure(run: Run) -> None:
    for side in run.turns(run.sides):
        cluster = Cluster(side, configs=SMALL_LOGS)
        figures = start(cluster.command(1), server=cluster.servers, settle_ms=3000)
        run.record(side, "Broker: start to the first acknowledged record, ms", figures["ms"])
        run.record(side, "Broker: memory 3 s later, MB", figures["MB"])
    for side in run.turns(run.builds):
        figures = start(side.dev_command(new_directory()), settle_ms=5000)
        run.record(side, "`platform dev`: start to `ready`, ms", figures["ms"])
        run.record(side, "`platform dev`: memory 5 s later, MB", figures["MB"])


def start(command: list[object], **options: object) -> dict[str, float]:
    return load("start", command="\n".join(map(str, command)), **options)
