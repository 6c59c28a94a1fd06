"""A cluster link next to java/oracle/CopySource.java. Both copy from Apache Kafka into a Platform broker."""

import contextlib
import json
import random
import statistics
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import OFFSET_END, KafkaException, Producer, TopicPartition

from harness.cluster import Cluster, Side
from harness.process import BenchmarkError
from harness.run import Run
from harness.worker import Worker, start_worker

BULK_PARTITIONS = 4
STEADY_RATE = 1000
COPY_CONNECTOR = {
    "key.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
    "value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
    "topic.creation.default.replication.factor": 1,
    "topic.creation.default.partitions": BULK_PARTITIONS,
    # A link keeps the compression, so both write the same amount.
    "producer.override.compression.type": "lz4",
}


def measure(run: Run) -> None:
    with Cluster(run.peer) as source:
        records = fill(source, "bulk", BULK_PARTITIONS, run.size.megabytes)
        gigabytes = log_bytes(source, "bulk") / 1e9
        for turn, side in enumerate(run.turns(run.sides)):
            steady = f"steady-{turn}"
            source.create_topic(steady)
            with start_copy(side, source, f"bulk,{steady}") as worker:
                cost = cpu_seconds_per_record(worker, records) * records / gigabytes
                run.record(side, "CPU seconds per GB of lz4 batches", cost)
                p99 = latency_p99(source, worker, steady, run.size.seconds)
                run.record(side, f"p99 from source to target at {STEADY_RATE:,} records/s, ms", p99)
        for partitions in (run.size.partitions // 10, run.size.partitions):
            topic = f"wide-{partitions}"
            records = fill(source, topic, partitions, run.size.megabytes)
            for side in run.builds:
                with start_copy(side, source, topic) as worker:
                    wait_for_records(worker, topic, partitions, records)
                    time.sleep(run.size.seconds)
                    memory = worker.process.megabytes(peak=True)
                    run.record(side, f"Peak memory with {partitions:,} partitions, MB", memory)


@contextlib.contextmanager
def start_copy(side: Side, source: Cluster, topics: str) -> Iterator[Worker]:
    with start_worker(side, *(["plugin.discovery=service_load"] if side.is_peer else [])) as worker:
        config = {"source.cluster.bootstrap.servers": source.servers, "topics": topics}
        if side.is_peer:
            worker.create("copy", "oracle.CopySource", config | COPY_CONNECTOR)
        else:
            worker.create("copy", "ClusterLinkConnector", config)
        worker.wait_for_tasks(1)
        yield worker


def fill(source: Cluster, topic: str, partitions: int, megabytes: float) -> int:
    """Writes JSON records of about 1 KB until the log has the size. Returns their number."""
    source.create_topic(topic, partitions)
    numbers = random.Random(1)
    values = [
        json.dumps([{"item": numbers.randrange(10**6), "status": "shipped", "count": 1} for _ in range(20)]).encode()
        for _ in range(10_000)
    ]
    config = {"compression.type": "lz4", "enable.idempotence": True, "log_level": 0}
    producer = Producer({"bootstrap.servers": source.servers, **config})
    records = 0
    while log_bytes(source, topic) < megabytes * 1e6:
        for value in values:
            producer.produce(topic, value, partition=records // 100 % partitions)
            records += 1
        producer.flush()
    return records


def log_bytes(source: Cluster, topic: str) -> int:
    return sum(segment.stat().st_size for segment in source.directory.glob(f"1/{topic}-*/*.log"))


def wait_for_records(worker: Worker, topic: str, partitions: int, wanted: int) -> int:
    """Returns the number of records in the target."""

    def copied() -> int:
        with contextlib.suppress(KafkaException):
            asked = [TopicPartition(topic, one, OFFSET_END) for one in range(partitions)]
            count = sum(max(0, end.offset) for end in worker.consumer.offsets_for_times(asked, 10))
            return count if count >= wanted else 0
        return 0

    def exists() -> bool:
        found = worker.consumer.list_topics().topics.get(topic)
        return found is not None and len(found.partitions) >= partitions

    # librdkafka would remember for 15 minutes that the topic is unknown.
    worker.process.wait_until(exists)
    return worker.process.wait_until(copied)


def cpu_seconds_per_record(worker: Worker, records: int) -> float:
    """The first third of the copy is the warm-up."""
    warm = wait_for_records(worker, "bulk", BULK_PARTITIONS, records // 3)
    before = worker.process.cpu_seconds()
    wait_for_records(worker, "bulk", BULK_PARTITIONS, records)
    return (worker.process.cpu_seconds() - before) / max(1, records - warm)


def latency_p99(source: Cluster, worker: Worker, topic: str, seconds: int) -> float:
    """Sends for twice the time, and measures the second half."""
    producer = Producer({"bootstrap.servers": source.servers, "compression.type": "lz4", "linger.ms": 0})
    producer.produce(topic, b"0")
    producer.flush()
    wait_for_records(worker, topic, 1, wanted=1)
    worker.consumer.assign([TopicPartition(topic, 0, 0)])
    # The first record shows that the consumer is connected.
    receive(worker, 1)
    count = 2 * seconds * STEADY_RATE
    with ThreadPoolExecutor(1) as pool:
        receiving = pool.submit(receive, worker, count)
        begin = time.monotonic()
        for number in range(count):
            time.sleep(max(0, begin + number / STEADY_RATE - time.monotonic()))
            producer.produce(topic, repr(time.monotonic()).encode())
        producer.flush()
        return statistics.quantiles(receiving.result()[count // 2 :], n=100)[98]


def receive(worker: Worker, count: int) -> list[float]:
    latencies: list[float] = []
    while len(latencies) < count:
        record = worker.consumer.poll(60)
        if record is None or record.error():
            raise BenchmarkError(f"The target received {len(latencies)} of {count} records.")
        latencies.append(1000 * (time.monotonic() - float(record.value())))
    return latencies
