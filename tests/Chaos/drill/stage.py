"""A cluster with a dashboard in its default config, its applications, and what an operator sees of them."""

import contextlib
import html
import http.server
import itertools
import json
import re
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from harness.cluster import Cluster, Side
from harness.process import (
    BenchmarkError,
    Process,
    execute,
    flags,
    free_port,
    is_serving,
    new_directory,
    properties_file,
    request,
)
from harness.programs import KAFKA_JARS

HERE = Path(__file__).parent
JVM = [
    *["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"],
    *["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Djava.io.tmpdir=.", "-cp", f".:{KAFKA_JARS}/*"],
]
# Few internal partitions save CPU time, and retention must act within the drill.
BROKER_CONFIGS = [
    "offsets.topic.num.partitions=3",
    "transaction.state.log.num.partitions=3",
    "log.retention.check.interval.ms=5000",
]
_http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Stage(contextlib.ExitStack):
    """Everything that it starts ends with its `with` block."""

    def __init__(self, binary: Path, brokers: int, has_services: bool) -> None:
        super().__init__()
        self.binary = binary
        self.files = new_directory()
        replicas = [f"{topic}.replication.factor={brokers}" for topic in ("default", "transaction.state.log")]
        configs = [*BROKER_CONFIGS, *replicas, "transaction.state.log.min.isr=1"]
        # The larger clusters have no metrics, like Apache Kafka.
        if brokers == 1:
            configs.append(f"platform.http.listener=127.0.0.1:{free_port()}")
        self.cluster = Cluster(Side("platform", binary), brokers, configs)
        # The base URLs of the services.
        names = ["connect", "sql", "rest_proxy", "schema_registry"] if has_services else []
        self.urls = {name: f"http://127.0.0.1:{free_port()}" for name in names}
        # The summaries of the firing alerts, in the order in which the webhook received them.
        self.alerts: list[str] = []
        # The topic, partition and offset of each record that an incident has planted. All others are healthy.
        self.bad_records: set[tuple[str, int, int]] = set()
        self.ended = threading.Event()
        self._threads: list[threading.Thread] = []
        self._failures: list[Exception] = []

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            self.enter_context(self.cluster)
            client = {"bootstrap.servers": self.cluster.servers, "log_level": 0}
            self.admin = AdminClient(client)
            self.producer = Producer(client)
            if self.urls:
                self._start_services()
            self._start_dashboard()
            on_failure.pop_all()
        return self

    def __exit__(self, *error: Any) -> None:
        self.ended.set()
        for thread in self._threads:
            thread.join()
        super().__exit__(*error)
        if self._failures:
            raise self._failures[0]

    def start(self, *command: object) -> Process:
        return self.enter_context(Process(*command))

    def librdkafka(
        self, group: str, topic: str = "", seconds: float = 0, kind: str = "service", config: str = ""
    ) -> Process:
        arguments = [self.cluster.servers, group, topic or group, seconds, kind, *config.split()]
        return self.start(sys.executable, HERE / "consumer.py", *arguments)

    def java(self, group: str, topic: str = "", seconds: float = 0, kind: str = "service") -> Process:
        return self.start(*JVM, "Application", self.cluster.servers, group, topic or group, seconds, kind)

    def console_consumer(self, topic: str, *options: str) -> Process:
        tool = "org.apache.kafka.tools.consumer.ConsoleConsumer"
        return self.start(*JVM, tool, "--bootstrap-server", self.cluster.servers, "--topic", topic, *options)

    def repeat(self, action: Callable[[], object], pause: float) -> None:
        """Runs the action in the background. If it fails, so does the `with` block."""

        def run() -> None:
            try:
                action()
                while not self.ended.wait(pause):
                    action()
            except Exception as error:
                self._failures.append(error)

        self._threads.append(threading.Thread(target=run))
        self._threads[-1].start()

    def topic(self, name: str, partitions: int = 3, replicas: list[int] | None = None, **configs: object) -> None:
        """Config names have _ for their dots."""
        config = {key.replace("_", "."): str(value) for key, value in configs.items()}
        placement = {"replica_assignment": [replicas] * partitions} if replicas else {}
        topic = NewTopic(name, partitions, config=config, **placement)
        self.admin.create_topics([topic], operation_timeout=60)[name].result()

    def traffic(self, topic: str, per_second: int, key: Callable[[int], str] = str, padding: int = 0) -> None:
        numbers = itertools.count()

        def produce() -> None:
            for number in itertools.islice(numbers, per_second):
                self.producer.produce(topic, json.dumps({"id": number, "text": "x" * padding}), key(number))
            self.producer.poll(0)

        self.repeat(produce, pause=1)

    def send(self, topic: str, value: str | bytes, partition: int = 0, **fields: object) -> int:
        """Plants a bad record, and returns its offset."""
        offsets: list[int] = []
        self.producer.produce(
            topic, value, partition=partition, callback=lambda _, one: offsets.append(one.offset()), **fields
        )
        until(lambda: self.producer.poll(0) >= 0 and offsets, f"a record in {topic}")
        self.bad_records.add((topic, partition, offsets[0]))
        return offsets[0]

    def sink(self, name: str, topic: str, overrides: dict[str, str] | None = None) -> None:
        config = {"connector.class": "FileStreamSink", "topics": topic, "file": f"{name}.txt", **(overrides or {})}
        request("PUT", f"{self.urls['connect']}/connectors/{name}/config", config)

    def query(self, name: str, topic: str) -> None:
        statements = (
            f"CREATE STREAM {name}_input (id BIGINT) WITH (KAFKA_TOPIC='{topic}', VALUE_FORMAT='JSON');"
            f"CREATE STREAM {name} AS SELECT id FROM {name}_input;"
        )
        properties = {"ksql.fail.on.deserialization.error": "true"}
        request("POST", f"{self.urls['sql']}/ksql", {"ksql": statements, "streamsProperties": properties})

    def queue(self, name: str, topic: str) -> None:
        request("PUT", f"{self.urls['rest_proxy']}/v3/queues/{name}", {"topic_name": topic})

    def work(self, queue: str, outcome: str) -> bool:
        """Receives messages once, and returns whether the proxy served that. The outcome is acknowledge or reject."""
        url = f"{self.urls['rest_proxy']}/v3/queues/{queue}/messages"
        try:
            messages = request("POST", f"{url}:receive", {"max_records": 1000})["data"]
            if messages:
                request("POST", f"{url}:{outcome}", {"receipts": [message["receipt"] for message in messages]})
        except BenchmarkError as error:
            # A worker retries, because the proxy can fail a request while it joins the group or a broker restarts.
            print(error, file=sys.stderr)
            return False
        return True

    def start_worker(self, queue: str, outcome: str) -> None:
        self.repeat(lambda: self.work(queue, outcome), pause=2)

    def wait_for_commit(self, group: str, topic: str) -> None:
        consumer = Consumer({"bootstrap.servers": self.cluster.servers, "group.id": group, "log_level": 0})
        with contextlib.closing(consumer):
            until(lambda: consumer.committed([TopicPartition(topic, 0)], 60)[0].offset > 0, f"a commit of {group}")

    def stop_broker(self, node: int) -> None:
        stop(self.cluster.nodes[node])

    def wait_for_full_isr(self) -> None:
        def is_in_sync() -> bool:
            metadata = self.admin.list_topics(timeout=60)
            partitions = [one for topic in metadata.topics.values() for one in topic.partitions.values()]
            is_complete = len(metadata.brokers) == len(self.cluster.nodes)
            return is_complete and all(len(one.isrs) == len(one.replicas) for one in partitions)

        until(is_in_sync, "full ISRs")

    def page(self, path: str) -> str:
        with _http.open(self._dashboard + path, timeout=60) as response:
            return str(response.read().decode())

    def overview(self) -> list[str]:
        """The banner, and then the other findings."""
        lines = re.findall(r'class="(?:verdict-title|finding)"[^>]*>(.*?)<div class=', self.page("/c/local"), re.DOTALL)
        return [" ".join(html.unescape(re.sub(r"<[^>]*>", " ", line)).split()) for line in lines]

    def doctor(self, *options: str) -> Any:
        command = self.cluster.cli_command("doctor", "--json", *flags(**self.urls), *options)
        return json.loads(execute(*command))

    def failed_records(self) -> list[tuple[str, int, int]]:
        """The records that the connectors' pages offer to skip."""
        connectors = request("GET", f"{self.urls['connect']}/connectors?expand=failed_records") if self.urls else {}
        records = [record for connector in connectors.values() for record in connector["failed_records"]]
        return [(record["topic"], record["partition"], record["offset"]) for record in records]

    def _start_services(self) -> None:
        servers = self.cluster.servers
        worker = properties_file(
            f"bootstrap.servers={servers}",
            f"listeners={self.urls['connect']}",
            "group.id=connect",
            *(f"{kind}.storage.topic=connect-{kind}" for kind in ("config", "offset", "status")),
            *(f"{kind}.storage.replication.factor=-1" for kind in ("config", "offset", "status")),
            *(f"{kind}.storage.partitions=1" for kind in ("offset", "status")),
            "key.converter=StringConverter",
            "value.converter=JsonConverter",
            "value.converter.schemas.enable=false",
            f"connector.allowed.paths={self.files}",
        )
        ports = {name: url.rpartition(":")[2] for name, url in self.urls.items()}
        sql = flags(sql_port=ports["sql"], sql_state_dir=new_directory())
        self.start(self.binary, "connect", worker)
        self.start(self.binary, "sql-server", "-b", servers, *sql)
        api = flags(rest_port=ports["rest_proxy"], registry_port=ports["schema_registry"])
        self.start(self.binary, "api", "-b", servers, *api)
        paths = {"connect": "connectors", "sql": "info", "rest_proxy": "v3/queues", "schema_registry": "subjects"}
        for name, path in paths.items():
            until(lambda url=f"{self.urls[name]}/{path}": is_serving(url), f"the start of {name}")

    def _start_dashboard(self) -> None:
        port = free_port()
        self._dashboard = f"http://127.0.0.1:{port}"
        options = flags(dashboard_port=port, console_topic="_dashboard", alert_webhook=self._start_webhook())
        services = flags(**{f"{name}_url": url for name, url in self.urls.items()})
        dashboard = self.start(self.binary, "dashboard", "-b", self.cluster.servers, *options, *services)
        dashboard.wait_until(lambda: is_serving(f"{self._dashboard}/health/ready"), interval=0.5)

    def _start_webhook(self) -> str:
        alerts = self.alerts

        class Webhook(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                firing = [one for one in json.loads(self.read_body())["alerts"] if one["status"] == "firing"]
                alerts.extend(one["annotations"]["summary"] for one in firing)
                self.send_response_only(204)
                self.end_headers()

            def read_body(self) -> bytes:
                if length := self.headers["Content-Length"]:
                    return self.rfile.read(int(length))
                sizes = iter(lambda: int(self.rfile.readline(), 16), 0)
                body = b"".join(self.rfile.read(size + 2)[:size] for size in sizes)
                self.rfile.readline()
                return body

        server = self.enter_context(http.server.HTTPServer(("127.0.0.1", 0), Webhook))
        threading.Thread(target=server.serve_forever).start()
        self.callback(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}/"


def stop(process: Process) -> None:
    """A clean shutdown."""
    process.child.terminate()
    process.child.wait(120)


def until(condition: Callable[[], object], what: str, seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"Waited {seconds} s for {what}.")
        time.sleep(0.5)
