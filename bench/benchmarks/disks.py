"""Slow, stalled and full disks. The library that the chaos tests preload delays the calls of both brokers."""

import contextlib
import shutil
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from confluent_kafka import Message, Producer

from harness.cluster import Cluster, Side
from harness.process import BenchmarkError, Process, Stopwatch, execute, new_directory
from harness.programs import ROOT
from harness.run import Run

RECORD_BYTES = 1000
CLIENTS = 4
PARTITIONS = 8
SLOW_PRODUCERS = 8
STALLED_NODE = 2
FULL_NODE = 2
FILL_RATE = 1000


class SlowDisk:
    """Controls the calls on the files below one directory."""

    def __init__(self, side: Side, directory: Path) -> None:
        library = new_directory() / "faults.so"
        runtime = ["-DJVM"] if side.is_peer else []
        execute("gcc", "-O1", "-shared", "-fPIC", *runtime, "-o", library, ROOT / "tests/Chaos/clients/faults.c")
        self._orders = library.with_name("orders")
        self.prefix = ["env", f"LD_PRELOAD={library}", f"CHAOS_ORDERS={self._orders}", f"CHAOS_DATA={directory}"]

    def order(self, text: str) -> None:
        self._orders.with_suffix(".new").write_text(text)
        self._orders.with_suffix(".new").replace(self._orders)


def measure(run: Run) -> None:
    for side in run.turns(run.sides):
        measure_slow_disk(run, side)
    for side in run.turns(run.sides):
        measure_slow_neighbor(run, side)
    for side in run.turns(run.sides, 1):
        measure_stall(run, side)
    for side in run.turns(run.sides, 1):
        measure_full_disk(run, side)


def measure_slow_disk(run: Run, side: Side) -> None:
    cluster = Cluster(side)
    disk = SlowDisk(side, cluster.directory)
    cluster.prefixes[1] = disk.prefix
    with cluster:
        for name, orders in [("warmup", ""), ("slow", "slow 5")]:
            topics = [f"{name}-{number}" for number in range(CLIENTS)]
            for topic in topics:
                cluster.create_topic(topic, PARTITIONS)
            disk.order(orders)
            produced = rate_of(cluster, "produce", topics, run.size.records, "-s", RECORD_BYTES)
            fetched = rate_of(cluster, "consume", topics, run.size.records)
    run.record(side, "Every disk call takes 5 ms: produce, records/s", produced)
    run.record(side, "Every disk call takes 5 ms: cold fetch, records/s", fetched)


def rate_of(cluster: Cluster, verb: str, topics: Sequence[str], records: int, *options: object) -> float:
    commands = [cluster.cli_command("perf", verb, topic, "-n", records, *options) for topic in topics]
    with Stopwatch() as clock, running(commands) as clients:
        for client in clients:
            client.finish()
    return records * len(topics) / clock.seconds


@contextlib.contextmanager
def running(commands: Sequence[Sequence[object]]) -> Iterator[list[Process]]:
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(Process(*command)) for command in commands]


def measure_slow_neighbor(run: Run, side: Side) -> None:
    fast, slow = new_directory(), new_directory()
    cluster = Cluster(side, configs=[f"log.dirs={fast},{slow}"])
    disk = SlowDisk(side, slow)
    cluster.prefixes[1] = disk.prefix
    with cluster:
        topics = [f"topic-{number}" for number in range(2 * SLOW_PRODUCERS + 2)]
        for topic in topics:
            cluster.create_topic(topic)
            cluster.produce(topic, 1, RECORD_BYTES)
        measured = next(topic for topic in topics if (fast / f"{topic}-0").exists())
        on_slow = [topic for topic in topics if (slow / f"{topic}-0").exists()][:SLOW_PRODUCERS]
        cluster.produce(measured, run.size.records, RECORD_BYTES, batch_size=2 * RECORD_BYTES)
        disk.order("slow 200")
        producers = [Sender(cluster, topic, rate=20) for topic in on_slow]
        consumers = [["kcat", "-C", "-q", "-f", "", "-b", cluster.servers, "-t", topic] for topic in on_slow[:2]]
        with running(consumers):
            sender = Sender(cluster, measured, rate=200)
            send([sender, *producers], run.size.seconds)
            sender.flush()
            disk.order("")
        for producer in producers:
            producer.flush()
    # The first quarter is a warm-up.
    latencies = sorted(sender.latencies[len(sender.latencies) // 4 :])
    p99 = latencies[len(latencies) * 99 // 100] * 1000
    run.record(side, "One of two log directories takes 200 ms per call: produce p99 on the other, ms", p99)


def measure_stall(run: Run, side: Side) -> None:
    cluster = Cluster(side, 3, ["min.insync.replicas=2"])
    disk = SlowDisk(side, cluster.directory / str(STALLED_NODE))
    cluster.prefixes[STALLED_NODE] = disk.prefix
    with cluster:
        cluster.nodes[1].wait_until(cluster.has_all_brokers)
        cluster.create_topic("stalled", 3, 3)
        partitions = cluster.query("topics", "describe", "stalled")
        led = next(number for number, one in enumerate(partitions) if one["leader"] == STALLED_NODE)
        sender = Sender(cluster, "stalled", rate=100, partition=led)
        send([sender], min(5, run.size.stall))
        disk.order("stall")
        send([sender], run.size.stall)
        disk.order("")
        send([sender], min(5, run.size.stall))
        sender.flush()
    run.record(side, "A leader's disk stalls for two minutes: longest gap in acknowledgements, s", sender.longest_gap)


def measure_full_disk(run: Run, side: Side) -> None:
    """The measured producer fills its leader's disk in the first third of the time."""
    cluster = Cluster(side, 3, ["min.insync.replicas=2"])
    disk = cluster.directory / str(FULL_NODE)
    capacity = run.size.fill * FILL_RATE * RECORD_BYTES
    formatted = disk.rename(disk.with_name("formatted"))
    disk.mkdir()
    execute("mount", "-t", "tmpfs", "-o", f"size={capacity}", "tmpfs", disk)
    shutil.copytree(formatted, disk, dirs_exist_ok=True)
    with cluster, contextlib.ExitStack() as cleanup:
        cleanup.callback(execute, "umount", "--lazy", disk)
        cluster.nodes[1].wait_until(cluster.has_all_brokers)
        cluster.create_topic("full", 3, 3)
        partitions = cluster.query("topics", "describe", "full")
        led = next(number for number, one in enumerate(partitions) if one["leader"] == FULL_NODE)
        sender = Sender(cluster, "full", rate=FILL_RATE, partition=led)
        send([sender], 3 * run.size.fill)
        # A broker that keeps its leaderships needs space for the remaining records.
        execute("mount", "-o", f"remount,size={10 * capacity}", disk)
        sender.flush()
    run.record(side, "A leader's disk fills: longest gap in acknowledgements, s", sender.longest_gap)


class Sender:
    """A librdkafka producer with default configs."""

    def __init__(self, cluster: Cluster, topic: str, rate: int, partition: int = 0) -> None:
        self.latencies: list[float] = []
        self.longest_gap = 0.0
        self._topic = topic
        self._partition = partition
        self._rate = rate
        self._credit = 0.0
        self._acknowledged_at: float | None = None
        self._producer = Producer({"bootstrap.servers": cluster.servers, "log_level": 0})

    def advance(self, seconds: float) -> None:
        self._credit += seconds * self._rate
        while self._credit >= 1:
            self._credit -= 1
            value = b"x" * RECORD_BYTES
            self._producer.produce(self._topic, value, partition=self._partition, on_delivery=self._on_delivery)
        self._producer.poll(0)

    def flush(self) -> None:
        self._producer.flush()

    def _on_delivery(self, error: object, message: Message) -> None:
        if error is not None:
            raise BenchmarkError(f"librdkafka could not deliver a record: {error}")
        now = time.monotonic()
        self.longest_gap = max(self.longest_gap, now - (self._acknowledged_at or now))
        self._acknowledged_at = now
        self.latencies.append(message.latency())


def send(senders: Sequence[Sender], seconds: float) -> None:
    last = time.monotonic()
    end = last + seconds
    while (now := time.monotonic()) < end:
        for sender in senders:
            sender.advance(now - last)
        last = now
        time.sleep(0.001)
