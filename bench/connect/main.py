"""The measurements of bench/connect.sh, which starts the broker."""
import argparse
import json
import os
import statistics
import subprocess
import tempfile
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from servers import S3, Postgres, Process, Worker, wait_until

TABLE = "(id bigint primary key, shop int, name text, email text, total numeric(12,2), created timestamptz, paid bool, note text)"
ROW = "i, i % 1000, 'customer ' || i, 'user' || i || '@example.com', i / 100.0, now(), true, repeat('x', 80)"
ROWS_PER_TRANSACTION = 100
PLAIN_JSON = {"key.converter": "JsonConverter", "key.converter.schemas.enable": False,
              "value.converter": "JsonConverter", "value.converter.schemas.enable": False}
S3_FORMATS = "io.confluent.connect.s3.format"
SESSION_TIMEOUT_SECONDS = 10


def report(what, ours, peer="", ratio=None):
    print(f"| {what} | {ours} | {peer} | {'' if ratio is None else f'{ratio:.2f}x'} |", flush=True)


def report_rates(what, count, our_seconds, peer_seconds, unit="rows/s"):
    report(what, f"{count / our_seconds:,.0f} {unit}", f"{count / peer_seconds:,.0f} {unit}", peer_seconds / our_seconds)


def seconds_of(start, is_done=lambda: True):
    began = time.monotonic()
    start()
    wait_until(is_done)
    return time.monotonic() - began


class Benchmark:
    def __init__(self, options):
        self.options = options
        self.client = {"bootstrap.servers": options.broker, "log_level": 0}
        self.admin = AdminClient(self.client)
        self.offsets = Consumer({**self.client, "group.id": "bench"})

    def create_topic(self, name, partitions=1):
        self.admin.create_topics([NewTopic(name, partitions, 1)])[name].result()

    def end_of(self, topic):
        try:
            return self.offsets.get_watermark_offsets(TopicPartition(topic, 0), timeout=5)[1]
        except KafkaException:
            return 0

    def capture(self, postgres, prefix):
        self.create_topic(f"{prefix}.public.orders")
        return {"connector.class": "PostgresConnector", "database.hostname": "127.0.0.1", "database.port": postgres.port, "database.user": "postgres",
                "database.dbname": "postgres", "table.include.list": "public.orders", "topic.prefix": prefix, **PLAIN_JSON}

    def worker(self):
        ours = self.records_per_cpu_second("platform")
        comparison = ()
        if self.options.java_worker:
            peer = self.records_per_cpu_second("java")
            comparison = (f"{peer:,.0f}", ours / peer)
        report("source and sink, records per CPU second, next to Apache Kafka's worker", f"{ours:,.0f}", *comparison)

    def records_per_cpu_second(self, name, tasks=10):
        self.create_topic(name)
        with Worker(self.options, name, is_java=name == "java") as worker:
            worker.create(f"{name}-source", {"connector.class": "oracle.CounterSource", "topic": name, "count": 10**12, "tasks.max": tasks})
            worker.create(f"{name}-sink", {"connector.class": "oracle.LineSink", "topics": name, "file": f"{self.options.work}/{name}.lines"})
            worker.wait_for_tasks(tasks + 1)
            # Both runtimes compile their hot code in this time.
            time.sleep(45)
            lines = f"{self.options.work}/{name}.lines"
            cpu, first, produced = worker.cpu_seconds(), self.last_offset_in(lines), self.end_of(name)
            time.sleep(20)
            cpu, written, produced = worker.cpu_seconds() - cpu, self.last_offset_in(lines) - first, self.end_of(name) - produced
            if not 0.9 < written / produced < 1.1:
                raise RuntimeError(f"the {name} sink wrote {written} records while the source produced {produced}, so the CPU time is not comparable")
            return written / cpu

    @staticmethod
    def last_offset_in(path):
        with open(path, "rb") as lines:
            lines.seek(-1000, os.SEEK_END)
            return int(lines.read().split(b"\n")[-2].split(b"\t")[2])

    def postgres(self):
        rows, topic, dump = self.options.rows, "shop.public.orders", f"{self.options.work}/orders.txt"
        with Postgres(self.options.work) as postgres, Worker(self.options, "postgres") as worker:
            postgres.run(f"create table orders {TABLE}; insert into orders select {ROW} from generate_series(1, {rows}) i; vacuum orders; checkpoint")
            config = self.capture(postgres, "shop")
            peer = seconds_of(lambda: postgres.run(f"\\copy orders to {dump}"))
            report_rates("snapshot, next to `COPY TO`", rows, seconds_of(lambda: worker.create("capture", config), lambda: self.end_of(topic) >= rows), peer)

            worker.request("PUT", "/connectors/capture/stop")
            wait_until(lambda: postgres.run("select active from pg_replication_slots") == "f")
            postgres.run("select pg_create_logical_replication_slot('peer', 'pgoutput'); set synchronous_commit = off;" + "".join(
                f"insert into orders select {ROW} from generate_series({first + 1}, {first + ROWS_PER_TRANSACTION}) i;\n"
                for first in range(rows, 2 * rows, ROWS_PER_TRANSACTION)) + "checkpoint")
            receive = [f"{postgres.programs}/pg_recvlogical", *postgres.address, "-d", "postgres", "-S", "peer", "--start", "-f", "/dev/null", "-F", "0",
                       "-E", postgres.run("select pg_current_wal_lsn()"), "-o", "proto_version=1", "-o", "publication_names=dbz_publication"]
            peer = seconds_of(lambda: subprocess.run(receive, check=True))
            ours = seconds_of(lambda: worker.request("PUT", "/connectors/capture/resume"), lambda: self.end_of(topic) >= 2 * rows)
            report_rates("changes to a topic, next to `pg_recvlogical`", rows, ours, peer)
            worker.request("DELETE", "/connectors/capture")
            self.upserts(postgres, worker, dump)

    def upserts(self, postgres, worker, dump):
        rows = self.produce_orders("upserts")
        postgres.run(f"create table copied {TABLE}; create table upserts {TABLE}; checkpoint")
        peer = seconds_of(lambda: postgres.run(f"\\copy copied from {dump}"))
        config = {"connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector", "topics": "upserts", "insert.mode": "upsert", "pk.mode": "record_value",
                  "pk.fields": "id", "connection.url": f"jdbc:postgresql://127.0.0.1:{postgres.port}/postgres", "connection.user": "postgres", **PLAIN_JSON}
        postgres.run("checkpoint")
        wait = f"do $$ begin while not exists (select from upserts where id = {rows}) loop perform pg_sleep(0.05); end loop; end $$"
        ours = seconds_of(lambda: (worker.create("upserts", config), postgres.run(f"set statement_timeout = '10min'; {wait}")))
        report_rates("upserts, next to `COPY FROM`", rows, ours, peer)

    def produce_orders(self, topic):
        self.create_topic(topic)
        producer = Producer({**self.client, "queue.buffering.max.messages": self.options.rows})
        for number in range(1, self.options.rows + 1):
            order = {"id": number, "shop": number % 1000, "name": f"customer {number}", "email": f"user{number}@example.com", "total": number / 100,
                     "created": "2025-01-01T00:00:00Z", "paid": True, "note": "x" * 80}
            producer.produce(topic, json.dumps(order, separators=(",", ":")))
        producer.flush()
        return self.options.rows

    def s3(self):
        rows = self.produce_orders("archive")
        with S3(self.options.work) as s3:
            s3.curl("-X", "PUT", s3.bucket)
            self.archive(s3, rows, "json", "JSON values, parsed and written again", {"format.class": f"{S3_FORMATS}.json.JsonFormat", **PLAIN_JSON})
            self.archive(s3, rows, "bin", "values as bytes", {"format.class": f"{S3_FORMATS}.bytearray.ByteArrayFormat", "value.converter": "ByteArrayConverter"})

    def archive(self, s3, rows, extension, what, format_config, objects=20):
        name = f"archive-{extension}"
        group = Consumer({**self.client, "group.id": f"connect-{name}"})
        config = {"connector.class": "io.confluent.connect.s3.S3SinkConnector", "topics": "archive", "flush.size": rows // objects, "store.url": s3.url,
                  "s3.bucket.name": "bucket", "s3.region": "us-east-1", "aws.access.key.id": s3.KEY_ID, "aws.secret.access.key": s3.SECRET, **format_config}
        with Worker(self.options, name) as worker:
            ours = seconds_of(lambda: worker.create(name, config), lambda: group.committed([TopicPartition("archive", 0)])[0].offset >= rows)
        uploads, size = [], 0
        for offset in range(0, rows, rows // objects):
            path = f"{self.options.work}/{offset}.{extension}"
            s3.curl("-o", path, f"{s3.bucket}/topics/archive/partition%3D0/archive%2B0%2B{offset:010}.{extension}")
            uploads += ["-T", path, f"{s3.bucket}/plain/{offset}.{extension}"]
            size += os.path.getsize(path)
        report_rates(f"S3 sink, {what}, next to PUTs of the same objects", size / 1e6, ours, seconds_of(lambda: s3.curl(*uploads)), "MB/s")

    def idle(self, pairs=10):
        with Worker(self.options, "idle") as worker:
            for number in range(pairs):
                self.create_topic(f"idle-{number}")
                worker.create(f"source-{number}", {"connector.class": "oracle.CounterSource", "topic": f"idle-{number}"})
                worker.create(f"sink-{number}", {"connector.class": "oracle.LineSink", "topics": f"idle-{number}", "file": f"{self.options.work}/idle.lines"})
            worker.wait_for_tasks(2 * pairs)
            time.sleep(30)
            report(f"resident memory with {2 * pairs} idle connectors", f"{worker.megabytes():.0f} MB")

    def snapshot(self):
        rows = self.options.snapshot_rows
        with Postgres(self.options.work) as postgres, Worker(self.options, "snapshot") as worker:
            postgres.run(f"create table orders {TABLE}; insert into orders select {ROW} from generate_series(1, {rows}) i")
            worker.create("capture", self.capture(postgres, "large"))
            wait_until(lambda: self.end_of("large.public.orders") >= rows)
            report(f"peak resident memory during a snapshot of {rows:,} rows", f"{worker.megabytes('VmHWM'):.0f} MB")
        self.admin.delete_topics(["large.public.orders"])["large.public.orders"].result()

    def failover(self, tasks=4):
        self.create_topic("counted")
        self.create_topic("markers", tasks)
        lines = f"{self.options.work}/markers.lines"
        producer = Producer(self.client)

        def pass_markers(marker):
            for partition in range(tasks):
                producer.produce("markers", f"{marker}-{partition}", partition=partition)
            producer.flush()
            wait_until(lambda: os.path.exists(lines) and all(f"{marker}-{partition}" in open(lines).read() for partition in range(tasks)))

        with Worker(self.options, "failover") as survivor, Worker(self.options, "failover") as victim:
            survivor.create("counter", {"connector.class": "oracle.CounterSource", "topic": "counted", "count": 10**12, "tasks.max": tasks})
            survivor.create("lines", {"connector.class": "oracle.LineSink", "topics": "markers", "file": lines, "tasks.max": tasks,
                                      "value.converter": "StringConverter"})
            survivor.wait_for_tasks(2 * tasks)
            wait_until(lambda: len({task["worker_id"] for task in survivor.tasks()}) == 2)
            # The sink's tasks have then all joined their group.
            time.sleep(10)
            pass_markers("before")
            victim.process.kill()
            killed = time.monotonic()
            pass_markers("after")
            self.offsets.assign([TopicPartition("counted", 0, self.end_of("counted"))])
            lanes = set()
            while len(lanes) < tasks:
                lanes.update(record.key() for record in self.offsets.consume(100, timeout=0.05))
            report(f"all tasks of a killed worker run again, with a session timeout of {SESSION_TIMEOUT_SECONDS} s", f"{time.monotonic() - killed:.1f} s")
            self.offsets.unassign()

    def dev(self, starts=7):
        binaries = [self.options.platform] + ([f"{self.options.beside}/platform"] if self.options.beside else [])
        runs = [[self.start_dev(binary) for binary in binaries] for _ in range(starts)]
        for index, (what, unit) in enumerate([("startup time", "ms"), ("idle memory", "MB")]):
            ours, *peer = [statistics.median(run[side][index] for run in runs) for side in range(len(binaries))]
            comparison = (f"{peer[0]:.0f} {unit}", ours / peer[0]) if peer else ()
            report(f"`platform dev`, {what}, next to the release", f"{ours:.0f} {unit}", *comparison)

    def start_dev(self, binary):
        ports = [argument for port in ["kafka", "registry", "rest", "dashboard"] for argument in (f"--{port}-port", "0")]
        began = time.monotonic()
        with Process([binary, "dev", "--data-dir", tempfile.mkdtemp(dir=self.options.work), *ports], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as dev:
            next(line for line in dev.process.stdout if line.strip() == b"ready")
            milliseconds = 1000 * (time.monotonic() - began)
            time.sleep(5)
            return milliseconds, dev.megabytes()


def main():
    parser = argparse.ArgumentParser()
    for name in ["platform", "broker", "work", "only", "java-worker", "beside"]:
        parser.add_argument(f"--{name}", required=True)
    for name in ["rows", "snapshot-rows"]:
        parser.add_argument(f"--{name}", type=int, required=True)
    options = parser.parse_args()
    benchmark = Benchmark(options)
    print("| Measurement | Platform | Peer | Ratio |\n|--|--:|--:|--:|")
    for name in options.only.split(","):
        getattr(benchmark, name)()


main()
