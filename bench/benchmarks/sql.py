"""Five jobs in SQL and in java/StreamsJob.java. All sides read the same topics from one broker."""

import contextlib
import os
from collections.abc import Iterator, Mapping
from typing import Any

from harness.cluster import Cluster, Side
from harness.process import Process, execute, flags, free_port, request
from harness.programs import java
from harness.run import Run

BIDS_PER_AUCTION = 20
SOURCES = """
CREATE STREAM IF NOT EXISTS bids (auction BIGINT KEY, bidder BIGINT, price BIGINT, channel STRING)
    WITH (KAFKA_TOPIC='bids', VALUE_FORMAT='JSON');
CREATE STREAM IF NOT EXISTS auctions (id BIGINT KEY, seller BIGINT, category INT)
    WITH (KAFKA_TOPIC='auctions', VALUE_FORMAT='JSON');
CREATE TABLE IF NOT EXISTS auction_table (id BIGINT PRIMARY KEY, seller BIGINT, category INT)
    WITH (KAFKA_TOPIC='auctions', VALUE_FORMAT='JSON');
"""
JOBS = {
    "filter": """CREATE STREAM {} AS SELECT auction, bidder, price * 908 / 1000 AS euro, channel FROM bids
        WHERE price >= 5000;""",
    "count": "CREATE TABLE {} AS SELECT bidder, COUNT(*) AS n, SUM(price) AS total FROM bids GROUP BY bidder;",
    "window": """CREATE TABLE {} AS SELECT auction, COUNT(*) AS n, MAX(price) AS top FROM bids
        WINDOW TUMBLING (SIZE 10 SECONDS, GRACE PERIOD 2 SECONDS) GROUP BY auction;""",
    "table-join": """CREATE STREAM {} AS SELECT auction, bidder, price, seller, category FROM bids
        JOIN auction_table a ON auction = a.id;""",
    "stream-join": """CREATE STREAM {} AS SELECT auction, bidder, price, seller, category FROM bids
        JOIN auctions a WITHIN 1 SECOND GRACE PERIOD 2 SECONDS ON auction = a.id;""",
}
# The commit interval and the cache of StreamsJob.
PROPERTIES = {"auto.offset.reset": "earliest", "commit.interval.ms": 1000, "statestore.cache.max.bytes": 64 << 20}


class SqlServer(Process):
    def __init__(self, side: Side, cluster: Cluster, service: str, port: int) -> None:
        self.port = port
        options = flags(sql_port=port, ksql_service_id=service, sql_state_dir=os.path.abspath(f"sql-{port}"))
        super().__init__(side.binary, "sql-server", "--bootstrap-servers", cluster.servers, *options)

    def run(self, statements: str, properties: Mapping[str, object] = PROPERTIES) -> Any:
        body = {"ksql": statements, "streamsProperties": properties}
        return request("POST", f"http://127.0.0.1:{self.port}/ksql", body)[-1]

    def create(self, job: str, output: str, properties: Mapping[str, object] = PROPERTIES) -> str:
        return str(self.run(SOURCES + JOBS[job].format(output), properties)["commandStatus"]["queryId"])

    def explain(self, query: str) -> Any:
        return self.run(f"EXPLAIN {query};")["queryDescription"]

    def process(self, job: str, output: str, records: int) -> None:
        """Runs a job until it has processed the records. Pausing it commits them."""
        query = self.create(job, output)
        self.wait_until(lambda: self.explain(query).get("metrics", {}).get("processedRecords", 0) >= records, 0.25)
        self.run(f"PAUSE {query};")


@contextlib.contextmanager
def broker_with_input(run: Run) -> Iterator[Cluster]:
    delays = ["group.initial.rebalance.delay.ms=0", "group.streams.initial.rebalance.delay.ms=0"]
    with Cluster(run.platform, configs=[*delays, "log.retention.ms=-1"]) as cluster:
        execute(*java("-Xmx400m", "Auctions", cluster.servers, run.size.bids))
        yield cluster


def check(run: Run, cluster: Cluster, job: str, output: str) -> None:
    execute(*java("-Xmx400m", "ResultCheck", cluster.servers, job, output, run.size.bids))


def measure(run: Run) -> None:
    bids = run.size.bids
    with broker_with_input(run) as cluster:
        for job in JOBS:
            inputs = bids + (bids // BIDS_PER_AUCTION if "join" in job else 0)
            for number, side in enumerate(run.turns(run.sides)):
                output = f"{job.replace('-', '_').upper()}_{number}"
                if side.is_peer:
                    cpu, memory = run_kafka_streams(cluster, job, output, bids)
                else:
                    # The count processes each bid again after the repartition topic.
                    cpu, memory = run_sql(side, cluster, job, output, 2 * bids if job == "count" else inputs)
                check(run, cluster, job, output)
                for topic in cluster.query("topics", "list"):
                    if output in topic["name"]:
                        cluster.cli("topics", "delete", topic["name"], "--permanent")
                figures = {"records per CPU second": inputs / cpu, "peak memory, MB": memory}
                run.record_all(side, figures, f"{job.replace('-', ' ').capitalize()}: ")


def run_sql(side: Side, cluster: Cluster, job: str, output: str, records: int) -> tuple[float, float]:
    with SqlServer(side, cluster, f"{output}_", free_port()) as server:
        server.wait_for("^ready")
        server.process(job, f"WARM_{output}", records // 2)
        before = server.cpu_seconds()
        server.process(job, output, records)
        return server.cpu_seconds() - before, server.megabytes(peak=True)


def run_kafka_streams(cluster: Cluster, job: str, output: str, bids: int) -> tuple[float, float]:
    # The JIT compiler's threads must live to the end, so that their time can be subtracted.
    jvm = ["-Xmx400m", "-XX:+UseG1GC", "-XX:-UseDynamicNumberOfCompilerThreads"]
    with Process(*java(*jvm, "StreamsJob", cluster.servers, job), piped=True) as streams:

        def cpu_seconds_after(topic: str, count: int) -> float:
            streams.send(topic, count)
            streams.receive()
            return streams.cpu_seconds() - streams.thread_cpu_seconds(" CompilerThre")

        before = cpu_seconds_after(f"WARM_{output}", bids // 2)
        return cpu_seconds_after(output, bids) - before, streams.megabytes(peak=True)
