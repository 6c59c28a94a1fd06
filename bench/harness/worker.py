"""A distributed Connect worker of Platform or Apache Kafka, with its own Platform broker."""

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from confluent_kafka import Consumer, TopicPartition

from harness.cluster import Cluster, Side
from harness.process import Process, free_port, is_serving, properties_file, request
from harness.programs import java

CONFIGS = [
    "group.id=connect",
    "offset.flush.interval.ms=1000",
    *(f"{part}.converter=org.apache.kafka.connect.json.JsonConverter" for part in ("key", "value")),
    *(f"{store}.storage.topic=connect-{store}" for store in ("config", "offset", "status")),
    *(f"{store}.storage.replication.factor=1" for store in ("config", "offset", "status")),
]


@dataclass
class Worker:
    cluster: Cluster
    process: Process
    url: str
    # Reads offsets, and never joins its group, which is that of a connector named "sink".
    consumer: Consumer

    def create(self, name: str, connector: str, config: Mapping[str, object]) -> None:
        request("PUT", f"{self.url}/{name}/config", {"connector.class": connector, **config})

    def wait_for_tasks(self, count: int) -> None:
        def is_running() -> bool:
            connectors = request("GET", f"{self.url}?expand=status").values()
            states = [task["state"] for connector in connectors for task in connector["status"]["tasks"]]
            if "FAILED" in states:
                raise self.process.failure("has a failed task")
            return states.count("RUNNING") == count

        self.process.wait_until(is_running)

    def end_offset(self, topic: str) -> int:
        return int(self.consumer.get_watermark_offsets(TopicPartition(topic, 0))[1])

    def sink_offset(self, topic: str) -> int:
        return int(self.consumer.committed([TopicPartition(topic, 0)])[0].offset)


@contextlib.contextmanager
def start_worker(side: Side, *configs: str) -> Iterator[Worker]:
    with Cluster(replace(side, is_peer=False), configs=["group.initial.rebalance.delay.ms=0"]) as cluster:
        url = f"http://127.0.0.1:{free_port()}"
        file = properties_file(f"bootstrap.servers={cluster.servers}", f"listeners={url}", *CONFIGS, *configs)
        apache = java("-Xmx400m", "org.apache.kafka.connect.cli.ConnectDistributed")
        consumer = Consumer({"bootstrap.servers": cluster.servers, "group.id": "connect-sink", "log_level": 0})
        command = apache if side.is_peer else [side.binary, "connect"]
        with contextlib.closing(consumer), Process(*command, file) as process:
            process.wait_until(lambda: is_serving(f"{url}/connectors"))
            yield Worker(cluster, process, f"{url}/connectors", consumer)
