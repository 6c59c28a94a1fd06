"""The workloads of load/Http, each with new processes."""

import shutil

from harness.cluster import Side
from harness.process import Process, flags, new_directory
from harness.programs import load
from harness.run import Run

API_OPTIONS = flags(registry_port=0, rest_port=0, produce_batch_maximum_entries=50)


def measure(run: Run) -> None:
    for workload in ["single", "single-1k", "stream", "batch", "v2", "avro", "lookups", "known"]:
        for side in run.turns(run.builds):
            measure_workload(run, side, workload)


def measure_workload(run: Run, side: Side, workload: str) -> None:
    directory = new_directory()
    with Process(*side.dev_command(directory)) as dev:
        dev.wait_for("^ready$")
        with Process(side.binary, "api", "-b", dev.wait_for(r"^kafka\s+(\S+)")[1], *API_OPTIONS) as api:
            registry, rest = api.wait_for(r"^ready: registry http://([\d.:]+).* rest http://([\d.:]+)").groups()
            sizes = {"seconds": run.size.seconds, "records": run.size.records}
            run.record_all(side, load("http", run=workload, rest=rest, registry=registry, **sizes))
    shutil.rmtree(directory)
