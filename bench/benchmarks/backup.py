"""A backup and a restore of four partitions. They need about 2.5 times their size on disk."""

import os
import shutil

from harness.cluster import Cluster, Side
from harness.process import Process, Stopwatch, new_directory
from harness.programs import load
from harness.run import Run

BACKUP = "Backup, next to `cp` of the segments with a sync: MB/s"
RESTORE = "Restore, next to producing the same batches: MB/s"
COPY = 'cp --reflink=never -r "$1"/bench-* "$2" && sync -f "$2"'
CONFIGS = ["log.retention.ms=-1"]


def measure(run: Run) -> None:
    megabytes = run.size.megabytes
    for side in run.turns(run.builds):
        backup = new_directory() / "backup"
        with Cluster(side, configs=CONFIGS) as source:
            load("fetch", server=source.servers, preload_mb=megabytes, connections=16, warmup=0, seconds=1)
            copy = new_directory()
            seconds, _ = time_and_memory("sh", "-c", COPY, "sh", source.directory / "1", copy)
            run.record(run.peer, BACKUP, megabytes / seconds)
            shutil.rmtree(copy)
            seconds, memory = time_and_memory(*source.cli_command("backup", "create", backup))
            run.record_all(side, {BACKUP: megabytes / seconds, "Backup: peak memory, MB": memory})

        # A short run finds the time in which the load generator sends about as much as the backup holds.
        estimate = produce_rate(run.platform, 1)
        run.record(run.peer, RESTORE, produce_rate(run.platform, 1 + int(megabytes / estimate)))
        with Cluster(side, configs=CONFIGS) as target:
            seconds, memory = time_and_memory(*target.cli_command("backup", "restore", backup))
            run.record_all(side, {RESTORE: megabytes / seconds, "Restore: peak memory, MB": memory})
        shutil.rmtree(backup)


def produce_rate(side: Side, seconds: int) -> float:
    with Cluster(side) as cluster:
        os.sync()
        return load("produce", server=cluster.servers, acks=-1, in_flight=5, seconds=seconds)["MB/s"]


def time_and_memory(*command: object) -> tuple[float, float]:
    # The command must not pay for earlier writes.
    os.sync()
    with Stopwatch() as clock, Process(*command) as process:
        _, status, usage = os.wait4(process.pid, 0)
        process.child.returncode = os.waitstatus_to_exitcode(status)
        process.finish()
    return clock.seconds, usage.ru_maxrss * 1024 / 1e6
