"""Kills the workers and the brokers on both sides of a cluster link. docs/internals/chaos.md describes it."""

import contextlib
import os
import random
import shutil
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from harness.cluster import Cluster, Side
from harness.process import BenchmarkError, Process, execute, free_port, is_serving, properties_file
from harness.programs import KAFKA_JARS, existing_binary
from harness.worker import CONFIGS
from load import COMPACTED, PLAIN, Load

BROKERS = 3
BROKER_CONFIGS = [
    "min.insync.replicas=2",
    "offsets.topic.num.partitions=3",
    "transaction.state.log.num.partitions=3",
    "log.cleaner.backoff.ms=1000",
]
RECOVERY_SECONDS = 180


class Workers(contextlib.ExitStack):
    """Two Connect workers of the target."""

    def __init__(self, binary: Path, target: Cluster) -> None:
        super().__init__()
        self._binary = binary
        self.urls = {number: f"http://127.0.0.1:{free_port()}" for number in (1, 2)}
        self._configs = [line.replace("factor=1", f"factor={BROKERS}") for line in CONFIGS]
        self._configs += [f"bootstrap.servers={target.servers}", "scheduled.rebalance.max.delay.ms=1000"]
        self.nodes: dict[int, Process] = {}

    def start(self, number: int) -> None:
        file = properties_file(f"listeners={self.urls[number]}", *self._configs)
        self.nodes[number] = self.enter_context(Process(self._binary, "connect", file))
        self.nodes[number].wait_until(lambda: is_serving(f"{self.urls[number]}/connectors"))


def run(binary: Path, kills: int, seed: int) -> None:
    with (
        Cluster(Side("source", binary, is_peer=True), BROKERS, BROKER_CONFIGS) as source,
        Cluster(Side("target", binary), BROKERS, BROKER_CONFIGS) as target,
        Workers(binary, target) as workers,
    ):
        for number in workers.urls:
            workers.start(number)
        wait_for("all brokers", lambda: source.has_all_brokers() and target.has_all_brokers())
        source.create_topic(PLAIN, partitions=3, replicas=BROKERS)
        compaction = ["cleanup.policy=compact", "segment.ms=5000", "min.cleanable.dirty.ratio=0.01"]
        source.cli("topics", "create", COMPACTED, "-p", 3, "-r", BROKERS, *(f"--config={one}" for one in compaction))
        link = ["move", "--connect", workers.urls[1]]
        target.cli("links", "create", *link, "--source", source.servers, "--set", "tasks.max=2")
        victims = {"source broker": source, "target broker": target, "worker": workers}
        with Load(source.servers) as load:
            counts = kill_repeatedly(victims, target, kills, random.Random(seed))
        target.cli("links", "promote", "move")
        plain = compare(PLAIN, dump(source, PLAIN), dump(target, PLAIN))
        remaining = dump(source, COMPACTED)
        keys = compare(COMPACTED, latest_by_key(remaining), latest_by_key(dump(target, COMPACTED)))
        if load.aborted == 0 or len(remaining) >= plain:
            raise BenchmarkError("The load aborted no transaction, or the source compacted nothing.")
    print(f"Kills: {dict(counts)}. {load.committed} transactions were committed, and {load.aborted} aborted.")
    print(f"Both clusters have the same {plain} records, and the same latest record for {keys} keys.")


def kill_repeatedly(
    victims: dict[str, Cluster | Workers], target: Cluster, kills: int, numbers: random.Random
) -> Counter[str]:
    counts: Counter[str] = Counter()
    for number in range(1, kills + 1):
        # Otherwise a kill could hit a link that has not resumed yet.
        wait_for_progress(target)
        time.sleep(numbers.uniform(0, 2))
        kind = numbers.choice(list(victims))
        node = numbers.choice(list(victims[kind].nodes))
        print(f"{number}: kill {kind} {node}")
        victims[kind].nodes[node].kill()
        time.sleep(numbers.uniform(0, 5))
        victims[kind].start(node)
        counts[kind] += 1
    return counts


def wait_for_progress(target: Cluster) -> None:
    def end_offsets() -> list[int]:
        partitions = [f"-t{topic}:{partition}:-1" for topic in (PLAIN, COMPACTED) for partition in range(3)]
        with contextlib.suppress(BenchmarkError):
            lines = sorted(execute("kcat", "-Q", "-b", target.servers, *partitions).splitlines())
            ends = [line.split()[-1] for line in lines]
            # kcat prints an error instead of the offset until the link has created the topic.
            if all(end.isdigit() for end in ends):
                return [int(end) for end in ends]
        return []

    first: list[int] = []

    def has_advanced() -> bool:
        ends = end_offsets()
        first[:] = first or ends
        return bool(ends) and all(end > earlier for end, earlier in zip(ends, first, strict=True))

    try:
        wait_for("new records in every mirror partition", has_advanced)
    except BenchmarkError:
        print(target.cli("links", "describe", "move"))
        raise


def wait_for(subject: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + RECOVERY_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise BenchmarkError(f"Waited {RECOVERY_SECONDS} s for {subject}.")
        time.sleep(0.5)


def dump(cluster: Cluster, topic: str) -> list[str]:
    """Each committed record's key, partition, offset, timestamp, headers and value, in the order of its partition."""
    options = ["-X", "isolation.level=read_committed", "-f", r"%k %p %o %T %h %S %s\n"]
    lines = execute("kcat", "-C", "-e", "-q", "-b", cluster.servers, "-t", topic, *options).splitlines()
    return sorted(lines, key=lambda line: line.split()[1])


def latest_by_key(records: list[str]) -> list[str]:
    return sorted({record.split()[0]: record for record in records}.values())


def compare(topic: str, expected: list[str], actual: list[str]) -> int:
    if not expected or expected != actual:
        missing, extra = sorted({*expected} - {*actual}), sorted({*actual} - {*expected})
        raise BenchmarkError(
            f"{topic} has {len(expected)} records in the source, and {len(actual)} in the target.\n"
            f"Only in the source: {missing[:5]}\nOnly in the target: {extra[:5]}"
        )
    return len(expected)


def main() -> None:
    binary, _, *arguments = sys.argv[1:]
    if not KAFKA_JARS:
        sys.exit("error: set KAFKA_HOME to the directory of Apache Kafka 4.x.")
    if len(arguments) > 2 or not all(one.isdecimal() for one in arguments):
        sys.exit("usage: ./chaos.sh link [KILLS [SEED]]")
    kills = int(arguments[0]) if arguments else 50
    seed = int(arguments[1]) if len(arguments) > 1 else random.randrange(10**6)
    platform = existing_binary(binary)
    folder = tempfile.mkdtemp(prefix="platform-link-")
    os.chdir(folder)
    print(f"{platform}, seed {seed}, logs in {folder}")
    try:
        run(platform, kills, seed)
    except BenchmarkError as error:
        sys.exit(f"error: {error}")
    shutil.rmtree(folder)


main()
