"""Incidents from public post-mortems and bug reports. They were chosen without reading the health rules.

Each docstring credits its source. Each incident waits for evidence that it has happened, and returns a pattern for
its true cause, which does not come from the text of a rule.
"""

import contextlib
import http.server
import itertools
import json
import struct
import threading
import time
from typing import Any

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import NewPartitions
from harness.process import request
from incidents import HEALTHY_SECONDS, busy_topic, incident, run_healthily
from stage import Stage, until


def new_producer(stage: Stage, name: str, config: dict[str, object] | None = None) -> Producer:
    return Producer({"bootstrap.servers": stage.cluster.servers, "client.id": name, "log_level": 0, **(config or {})})


def produce_until(stage: Stage, name: str, code: int, value: str, key: str | None) -> None:
    """The application sends two records per second, and ignores their results. Waits for one with this code."""
    producer = new_producer(stage, name, {"retries": 2})
    codes: set[int] = set()

    def produce() -> None:
        producer.produce(name, value, key, callback=lambda error, _: codes.add(error.code() if error else 0))
        producer.poll(0)

    stage.repeat(produce, pause=0.5)
    until(lambda: code in codes, f"the result {code} in {name}")


@incident()
def unseen_partitions(stage: Stage, name: str) -> str:
    """The producer writes to added partitions, which the running consumer has not discovered.

    https://github.com/confluentinc/confluent-kafka-go/issues/713
    """
    busy_topic(stage, name)
    stage.librdkafka(name, config="topic.metadata.refresh.interval.ms=3600000")
    run_healthily(stage, name)
    stage.admin.create_partitions([NewPartitions(name, 6)], operation_timeout=60)[name].result()
    until(lambda: len(stage.admin.list_topics(name, timeout=60).topics[name].partitions) == 6, "the new partitions")
    producer = new_producer(stage, name)
    partitions = itertools.cycle([3, 4, 5])

    def produce() -> None:
        producer.produce(name, "{}", partition=next(partitions))
        producer.flush(30)

    stage.repeat(produce, pause=0.2)
    time.sleep(HEALTHY_SECONDS)
    with contextlib.closing(Consumer({"bootstrap.servers": stage.cluster.servers, "group.id": name})) as observer:
        added = TopicPartition(name, 5)
        assert observer.get_watermark_offsets(added, 60)[1] > 0, "The added partition has no records."
        assert observer.committed([added], 60)[0].offset < 0, "The consumer has found the added partition."
    return (
        r"(?i)not assigned|unassigned|assigned to no|(added|new) partition"
        r"|no (consumer|member)( of \S+| of the group)? (is assigned|has|reads|consumes|fetches)"
    )


@incident()
def oversized_records(stage: Stage, name: str) -> str:
    """The producer allows larger records than the topic does.

    https://github.com/confluentinc/confluent-kafka-python/issues/860
    """
    stage.topic(name, max_message_bytes=10_000)
    produce_until(stage, name, KafkaError.MSG_SIZE_TOO_LARGE, "x" * 20_000, key="order")
    return r"(?i)too.large|max\.message\.bytes"


@incident()
def keyless_on_compacted(stage: Stage, name: str) -> str:
    """A compacted topic rejects each record without a key.

    https://github.com/smallrye/smallrye-reactive-messaging/issues/2270
    """
    stage.topic(name, cleanup_policy="compact")
    produce_until(stage, name, KafkaError.INVALID_RECORD, "{}", key=None)
    return r"(?i)(without( a)?|no|null|missing( a)?|requires?( a)?|needs?( a)?) keys?\b"


@incident()
def producer_per_request(stage: Stage, name: str) -> str:
    """The application creates a producer for each request, so the broker tracks ever more producer ids.

    PagerDuty's outage of 2025-08-28: https://www.ilert.com/postmortems/pagerduty-delayed-notifications
    """
    stage.topic(name)
    errors: list[KafkaError | None] = []

    def serve_request() -> None:
        producer = new_producer(stage, name, {"enable.idempotence": True})
        producer.produce(name, "{}", callback=lambda error, _: errors.append(error))
        producer.flush(30)

    for _ in range(8):
        stage.repeat(serve_request, pause=0.2)
    until(lambda: errors.count(None) >= 100, "the records of 100 producers")
    return r"(?i)new producer|producer ids?\b|producer (per|for each)"


@incident()
def poll_interval_exceeded(stage: Stage, name: str) -> str:
    """A full batch outlasts max.poll.interval.ms. Its commit fails, and the consumer reads the same batch again.

    https://github.com/joowani/kq/issues/15
    """
    stage.topic(name)
    stage.producer.produce(name, "{}", partition=0)
    consumer = stage.java(name, seconds=0.03, kind="evicted")
    # Records that pile up while a busy machine starts the JVM would make the very first batch too long.
    stage.wait_for_commit(name, name)
    stage.traffic(name, per_second=10)
    run_healthily(stage, name)
    for number in range(3000):
        stage.producer.produce(name, "{}", str(number))
    consumer.wait_for("CommitFailedException")
    return r"(?i)poll.(interval|timeout)"


@incident()
def offsets_beyond_end(stage: Stage, name: str) -> str:
    """The log has lost its records. The consumer reads the new ones, but its committed offsets stay beyond the end.

    https://github.com/confluentinc/librdkafka/issues/1558
    """
    busy_topic(stage, name)
    with contextlib.closing(Consumer({"bootstrap.servers": stage.cluster.servers, "group.id": name})) as earlier:
        offsets = [TopicPartition(name, index, 1_000_000) for index in range(3)]
        # The request for the offsets waits until the coordinator has loaded.
        earlier.committed(offsets, 60)
        earlier.commit(offsets=offsets, asynchronous=False)
        assert earlier.committed(offsets, 60)[0].offset == 1_000_000, "The offsets were not committed."
    stage.librdkafka(name, config="enable.auto.commit=false")
    return r"(?i)out of range|beyond the (log )?end"


@incident()
def min_isr_above_replicas(stage: Stage, name: str) -> str:
    """All brokers run, but a topic with one replica can never have the two that it requires.

    In the report, Kafka 3.2 rejects each write. Platform limits min.insync.replicas to the replication factor, so it
    acknowledges writes that have fewer replicas than the topic demands.

    https://github.com/faust-streaming/faust/issues/390
    """
    stage.topic(name, replicas=[1], min_insync_replicas=2)
    produce_until(stage, name, KafkaError.NO_ERROR, "{}", key="order")
    return r"(?i)replication factor|only (1|one) replica"


@incident(has_services=True)
def sink_target_down(stage: Stage, name: str) -> str:
    """The system that a sink writes to stops. All records are healthy.

    https://github.com/confluentinc/kafka-connect-jdbc/issues/964
    """
    received = threading.Event()

    class Target(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"] or 0))
            self.send_response_only(204)
            self.end_headers()
            received.set()

    busy_topic(stage, name, 2)
    with http.server.HTTPServer(("127.0.0.1", 0), Target) as target:
        threading.Thread(target=target.serve_forever, daemon=True).start()
        config = {
            "connector.class": "io.confluent.connect.http.HttpSinkConnector",
            "http.api.url": f"http://127.0.0.1:{target.server_port}/",
            "max.retries": "100",
        }
        stage.sink(name, name, config)
        until(received.is_set, f"a request of {name}")
        time.sleep(HEALTHY_SECONDS)
        target.shutdown()
    status = f"{stage.urls['connect']}/connectors/{name}/status"
    until(lambda: request("GET", status)["tasks"][0].get("trace"), f"an error of {name}")
    return r"(?i)unreachable|unavailable|cannot (connect|reach)"


@incident(has_services=True)
def unknown_schema_id(stage: Stage, name: str) -> str:
    """One record among valid Avro records has a schema id that the registry does not know.

    https://github.com/confluentinc/kafka-connect-elasticsearch/issues/171
    """
    registry = stage.urls["schema_registry"]
    schema = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]}
    known = request("POST", f"{registry}/subjects/{name}-value/versions", {"schema": json.dumps(schema)})["id"]

    def order(schema_id: int) -> bytes:
        return struct.pack(">bIb", 0, schema_id, 2)

    stage.topic(name, partitions=1)
    stage.repeat(lambda: stage.producer.produce(name, order(known)), pause=0.2)
    stage.sink(name, name, {"value.converter": "AvroConverter", "value.converter.schema.registry.url": registry})
    time.sleep(HEALTHY_SECONDS)
    offset = stage.send(name, order(999_999))
    until(lambda: (name, 0, offset) in stage.failed_records(), f"the failure of {name}")
    return rf"{name}-0\b.*\boffset {offset}\b|\boffset {offset}\b.*{name}-0\b"


@incident(has_services=True)
def late_records_dropped(stage: Stage, name: str) -> str:
    """One record from the future closes the current windows. The query runs without lag, and drops all others.

    https://github.com/confluentinc/ksql/issues/4579
    """

    def run(statements: str) -> Any:
        return request("POST", f"{stage.urls['sql']}/ksql", {"ksql": statements})

    def late_records() -> int:
        queries = run("SHOW QUERIES EXTENDED;")[0]["queryDescriptions"]
        return sum(one.get("metrics", {}).get("lateRecords", 0) for one in queries if name.upper() in one["id"])

    busy_topic(stage, name, partitions=1)
    run(
        f"CREATE STREAM {name}_input (text STRING) WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON');"
        f"CREATE TABLE {name} AS SELECT text, COUNT(*) AS total FROM {name}_input "
        "WINDOW TUMBLING (SIZE 10 SECONDS, GRACE PERIOD 10 SECONDS) GROUP BY text;"
    )
    time.sleep(HEALTHY_SECONDS)
    stage.send(name, '{"text": ""}', timestamp=int(time.time() + 1800) * 1000)
    until(late_records, f"late records in {name}")
    return r"(?i)\blate\b|windows? (had|has|have|is|are) (closed|expired)"
