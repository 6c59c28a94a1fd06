"""Three combined nodes of Apache Kafka or Platform with the same properties, and the Java clients that load them."""
import contextlib
import json
import subprocess
from pathlib import Path

from servers import Process, free_port, wait_until

NODES = [1, 2, 3]
TOPIC, PARTITIONS = "load", 100
CLUSTER_ID = "cHJvZHVjdGlvbi1iZW5jaA"
LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="bench" password="bench";'


class Cluster(contextlib.ExitStack):
    def __init__(self, options, name):
        super().__init__()
        self.options, self.name, self.nodes = options, name, {}
        self.folder = Path(options.work, name)
        self.folder.mkdir()
        self.ports = {node: (free_port(), free_port()) for node in NODES}
        self.servers = ",".join(f"localhost:{port}" for port, _ in self.ports.values())
        self.client_file = self.folder / "client.properties"

    def start(self):
        self.tool("certificates", "create", "--directory", self.folder, "localhost")
        trust = f"ssl.truststore.type=PEM\nssl.truststore.location={self.folder}/ca.pem\n"
        self.client_file.write_text(
            f"bootstrap.servers={self.servers}\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={LOGIN}\n{trust}")
        for node in NODES:
            self._format(node, trust)
        for node in NODES:
            self.start_node(node)
        wait_until(lambda: len(self.admin("brokers", "list", check=False) or []) == len(NODES), timeout=180)
        self.admin("topics", "create", TOPIC, "-p", str(PARTITIONS), "-r", "3", "-c", "min.insync.replicas=2")
        self.await_balance()
        command = ["java", "-Xms512m", "-Xmx512m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", self.options.classpath, "Load"]
        self.load = self.enter_context(
            Process([*command, self.client_file, TOPIC, str(PARTITIONS)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)).process
        return self

    def start_node(self, node):
        command = [*self.options.kafka, "kafka.Kafka"] if self.name == "kafka" else [self.options.platform, "broker"]
        with open(self.folder / f"{node}.log", "a") as log:
            self.nodes[node] = self.enter_context(Process([*command, self.folder / f"{node}.properties"], stdout=log, stderr=log))

    def run(self, rate, seconds, meanwhile=lambda: None, linger="default"):
        """Returns the figures of the clients, with the CPU seconds and the resident memory of the nodes that are alive."""
        before = {process: process.cpu_seconds() for process in self.nodes.values()}
        print(int(rate), seconds, linger, file=self.load.stdin, flush=True)
        meanwhile()
        figures = json.loads(self.load.stdout.readline())
        figures["cpu"] = sum(process.cpu_seconds() - before[process] for process in self.nodes.values())
        figures["memory"] = sum(process.megabytes() for process in self.nodes.values())
        return figures

    def kill(self, node):
        self.nodes.pop(node).__exit__()

    def controller(self):
        return self.admin("quorum", "describe")["leaderId"]

    def await_balance(self):
        """Waits until all replicas are in sync and the preferred replicas lead."""
        def is_balanced():
            self.admin("topics", "elect", TOPIC, check=False)
            partitions = self.admin("topics", "describe", TOPIC, check=False)
            return partitions and all(len(one["isr"]) == len(NODES) and one["leader"] == one["replicas"][0] for one in partitions)
        wait_until(is_balanced, timeout=180)

    def admin(self, *arguments, check=True):
        result = self.tool(*arguments, "--json", "-b", self.servers, "--command-config", self.client_file, check=check)
        return json.loads(result.stdout) if result.returncode == 0 else None

    def tool(self, *arguments, check=True):
        return subprocess.run([self.options.platform, *arguments], check=check, capture_output=True, text=True)

    def _format(self, node, trust):
        file = self.folder / f"{node}.properties"
        voters = ",".join(f"{voter}@localhost:{port}" for voter, (_, port) in self.ports.items())
        file.write_text(f"""node.id={node}
process.roles=broker,controller
controller.quorum.voters={voters}
listeners=SECURE://localhost:{self.ports[node][0]},CONTROLLER://localhost:{self.ports[node][1]}
listener.security.protocol.map=SECURE:SASL_SSL,CONTROLLER:SSL
inter.broker.listener.name=SECURE
controller.listener.names=CONTROLLER
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
listener.name.secure.scram-sha-512.sasl.jaas.config={LOGIN}
ssl.keystore.type=PEM
ssl.keystore.location={self.folder}/localhost.pem
{trust}log.dirs={self.folder}/{node}
""")
        storage = [*self.options.kafka, "kafka.tools.StorageTool"] if self.name == "kafka" else [self.options.platform, "storage"]
        subprocess.run([*storage, "format", "--config", file, "--cluster-id", CLUSTER_ID, "--add-scram", "SCRAM-SHA-512=[name=bench,password=bench]"],
                       check=True, stdout=subprocess.DEVNULL)
