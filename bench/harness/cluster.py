"""Nodes of Platform or Apache Kafka on loopback. Both get the same properties."""

import contextlib
import json
import shutil
import socket
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from harness.process import BenchmarkError, Process, execute, flags, free_port, new_directory, properties_file
from harness.programs import java
from harness.relay import Relay

CLUSTER_ID = "cHJvZHVjdGlvbi1iZW5jaA"
LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="bench" password="bench";'
# The heap and the flags of kafka-server-start.sh.
KAFKA_JVM = "-Xms1g -Xmx1g -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35"
MAX_VOTERS = 3
# A virtual machine is slow when it first touches memory. These configs keep the logs, and so the page cache, small.
SMALL_LOGS = [
    "log.segment.bytes=96000000",
    "log.retention.bytes=1",
    "log.retention.ms=-1",
    "log.retention.check.interval.ms=100",
    "log.segment.delete.delay.ms=0",
]


@dataclass(frozen=True)
class Side:
    """One column of a table: a build of Platform, or the peer. The peer uses `binary` only for administration."""

    name: str
    binary: Path
    is_peer: bool = False

    def dev_command(self, directory: Path) -> list[object]:
        ports = flags(kafka_port=0, registry_port=0, rest_port=0, dashboard_port=0)
        return [self.binary, "dev", "--data-dir", directory, *ports]


class Cluster:
    """Formatted nodes, which run inside a `with` block. The first three are also controllers."""

    def __init__(
        self, side: Side, size: int = 1, configs: Sequence[str] = (), secure: bool = False, relay: Relay | None = None
    ) -> None:
        """A single node without security can have a second listener behind a relay."""
        self.side = side
        self._relay = relay
        self.directory = new_directory()
        self.nodes: dict[int, Process] = {}
        # Words that precede a node's command.
        self.prefixes: dict[int, list[str]] = {}
        self._host = "localhost" if secure else "127.0.0.1"
        self._ports = {node: free_port() for node in range(1, size + 1)}
        self._voters = {node: f"{self._host}:{free_port()}" for node in self._ports if node <= MAX_VOTERS}
        self.servers = ",".join(f"{self._host}:{port}" for port in self._ports.values())
        broker_security, client_security = self._create_credentials() if secure else ([], [])
        self.client_file = properties_file(f"bootstrap.servers={self.servers}", *client_security)
        self._files = {node: self._format(node, [*broker_security, *configs], secure) for node in self._ports}

    def __enter__(self) -> Self:
        try:
            self.start(*self._ports)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.nodes.values():
            process.kill()
        shutil.rmtree(self.directory)

    def command(self, node: int) -> list[object]:
        program = java(*KAFKA_JVM.split(), "kafka.Kafka") if self.side.is_peer else [self.side.binary, "broker"]
        return [*self.prefixes.get(node, []), *program, self._files[node]]

    def start(self, *nodes: int) -> None:
        for node in nodes:
            self.nodes[node] = Process(*self.command(node))
        for node in nodes:
            self._wait_for_start(node)

    def cli_command(self, *arguments: object) -> list[object]:
        return [self.side.binary, *arguments, "-b", self.servers, "--command-config", self.client_file]

    def cli(self, *arguments: object) -> str:
        return execute(*self.cli_command(*arguments))

    def query(self, *arguments: object) -> Any:
        return json.loads(self.cli(*arguments, "--json"))

    def has_all_brokers(self) -> bool:
        with contextlib.suppress(BenchmarkError):
            return len(self.query("brokers", "list")) == len(self._ports)
        return False

    def create_topic(self, name: str, partitions: int = 1, replicas: int = 1, config: str = "") -> None:
        self.cli("topics", "create", name, "-p", partitions, "-r", replicas, *(["-c", config] if config else []))

    def produce(self, topic: str, records: int, size: int, **options: object) -> float:
        """Runs `platform perf produce` with acks=all, and returns the p99 latency in ms."""
        result = self.query("perf", "produce", topic, "-n", records, "-s", size, *flags(acks="all", **options))
        return float(result["latencyMs"]["p99"])

    def cpu_seconds(self) -> float:
        return sum(process.cpu_seconds() for process in self.nodes.values())

    def megabytes(self) -> float:
        return sum(process.megabytes() for process in self.nodes.values())

    def _wait_for_start(self, node: int) -> None:
        def is_listening() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self._ports[node])) == 0

        if self.side.is_peer:
            self.nodes[node].wait_until(is_listening)
        else:
            self.nodes[node].wait_for("^ready: ")

    def _format(self, node: int, configs: list[str], secure: bool) -> Path:
        name = "SECURE" if secure else "PLAINTEXT"
        listeners = f"{name}://{self._host}:{self._ports[node]}"
        if self._relay:
            configs = [
                f"advertised.listeners={listeners},REMOTE://{self._relay.address}",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,REMOTE:PLAINTEXT",
                *configs,
            ]
            listeners += f",REMOTE://{self._host}:{self._relay.listener_port}"
        roles = "broker"
        if node in self._voters:
            listeners += f",CONTROLLER://{self._voters[node]}"
            roles += ",controller"
        file = properties_file(
            f"node.id={node}",
            f"process.roles={roles}",
            "controller.quorum.voters=" + ",".join(f"{voter}@{address}" for voter, address in self._voters.items()),
            f"listeners={listeners}",
            f"inter.broker.listener.name={name}",
            "controller.listener.names=CONTROLLER",
            f"log.dirs={self.directory}/{node}",
            f"offsets.topic.replication.factor={len(self._voters)}",
            *configs,
        )
        storage = java("kafka.tools.StorageTool") if self.side.is_peer else [self.side.binary, "storage"]
        user = flags(add_scram="SCRAM-SHA-512=[name=bench,password=bench]") if secure else []
        execute(*storage, "format", *flags(config=file, cluster_id=CLUSTER_ID), *user)
        return file

    def _create_credentials(self) -> tuple[list[str], list[str]]:
        """Returns the TLS and SCRAM configs of the brokers and those of the clients."""
        execute(self.side.binary, "certificates", "create", "--directory", self.directory, "localhost")
        trust = ["ssl.truststore.type=PEM", f"ssl.truststore.location={self.directory}/ca.pem"]
        broker = [
            "listener.security.protocol.map=SECURE:SASL_SSL,CONTROLLER:SSL",
            "sasl.enabled.mechanisms=SCRAM-SHA-512",
            "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512",
            f"listener.name.secure.scram-sha-512.sasl.jaas.config={LOGIN}",
            "ssl.keystore.type=PEM",
            f"ssl.keystore.location={self.directory}/localhost.pem",
        ]
        client = ["security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", f"sasl.jaas.config={LOGIN}"]
        return broker + trust, client + trust
