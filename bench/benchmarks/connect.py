"""The cost of the worker itself, with the connectors of tests/ConnectPlugins and their twins in java/oracle."""

import os
import shutil
import time
from pathlib import Path

from harness.process import BenchmarkError, new_directory
from harness.programs import built
from harness.run import Run
from harness.worker import Worker, start_worker

SOURCE = "oracle.CounterSource"
SINK = "oracle.LineSink"
TOPIC = "numbers"


def measure(run: Run) -> None:
    plugin = new_directory() / "oracle"
    plugin.mkdir()
    for extension in ("dll", "deps.json"):
        shutil.copy(f"{built('ConnectPlugins')}.{extension}", plugin)
    plugin_path = f"plugin.path={plugin.parent}"
    for side in run.turns(run.sides):
        with start_worker(side, "plugin.discovery=service_load" if side.is_peer else plugin_path) as worker:
            run.record(side, "A source and a sink: records per CPU second", records_per_cpu_second(run, worker))
    for side in run.turns(run.builds):
        with start_worker(side, plugin_path) as worker:
            run.record(side, f"Memory with {2 * run.size.tasks} idle connectors, MB", idle_memory(run, worker))


def records_per_cpu_second(run: Run, worker: Worker) -> float:
    lines = new_directory() / "lines"
    worker.cluster.create_topic(TOPIC)
    worker.create("source", SOURCE, {"topic": TOPIC, "count": 10**12, "tasks.max": run.size.tasks})
    worker.create("sink", SINK, {"topics": TOPIC, "file": str(lines)})
    worker.wait_for_tasks(run.size.tasks + 1)
    time.sleep(run.size.warmup)

    def counters() -> list[float]:
        return [worker.process.cpu_seconds(), last_offset_in(lines), worker.end_offset(TOPIC)]

    before = counters()
    time.sleep(run.size.seconds)
    cpu, written, produced = (end - start for start, end in zip(before, counters(), strict=True))
    if not 0.9 * produced < written < 1.1 * produced:
        raise BenchmarkError(f"The sink wrote {written} of {produced} records, so the CPU time is not comparable.")
    return written / cpu


def last_offset_in(path: Path) -> int:
    with path.open("rb") as lines:
        lines.seek(-1000, os.SEEK_END)
        return int(lines.read().split(b"\n")[-2].split(b"\t")[2])


def idle_memory(run: Run, worker: Worker) -> float:
    lines = new_directory() / "lines"
    for number in range(run.size.tasks):
        topic = f"idle-{number}"
        worker.cluster.create_topic(topic)
        worker.create(f"source-{number}", SOURCE, {"topic": topic})
        worker.create(f"sink-{number}", SINK, {"topics": topic, "file": str(lines)})
    worker.wait_for_tasks(2 * run.size.tasks)
    time.sleep(run.size.idle)
    return worker.process.megabytes()
