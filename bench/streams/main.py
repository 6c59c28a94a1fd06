"""The measurements of bench/streams.sh, which starts the broker."""
import argparse
import contextlib
import json
import random
import subprocess
import time
import urllib.request

from confluent_kafka import Consumer, TopicPartition
from servers import Process, free_port, wait_until

PARTITIONS = 4
BIDS_PER_AUCTION = 20
BID_BYTES = 220
SOURCES = """
CREATE STREAM IF NOT EXISTS bids (auction BIGINT KEY, bidder BIGINT, price BIGINT, channel STRING) WITH (KAFKA_TOPIC='bids', VALUE_FORMAT='JSON');
CREATE STREAM IF NOT EXISTS auctions (id BIGINT KEY, seller BIGINT, category INT) WITH (KAFKA_TOPIC='auctions', VALUE_FORMAT='JSON');
CREATE TABLE IF NOT EXISTS auction_table (id BIGINT PRIMARY KEY, seller BIGINT, category INT) WITH (KAFKA_TOPIC='auctions', VALUE_FORMAT='JSON');
"""
JOBS = {
    "filter": "CREATE STREAM {} AS SELECT auction, bidder, price * 908 / 1000 AS euro, channel FROM bids WHERE price >= 5000;",
    "count": "CREATE TABLE {} AS SELECT bidder, COUNT(*) AS n, SUM(price) AS total FROM bids GROUP BY bidder;",
    "window": "CREATE TABLE {} AS SELECT auction, COUNT(*) AS n, MAX(price) AS top FROM bids "
              "WINDOW TUMBLING (SIZE 10 SECONDS, GRACE PERIOD 2 SECONDS) GROUP BY auction;",
    "table-join": "CREATE STREAM {} AS SELECT auction, bidder, price, seller, category FROM bids JOIN auction_table a ON auction = a.id;",
    "stream-join": "CREATE STREAM {} AS SELECT auction, bidder, price, seller, category FROM bids "
                   "JOIN auctions a WITHIN 1 SECOND GRACE PERIOD 2 SECONDS ON auction = a.id;",
}
# The peer's commit interval and cache.
PROPERTIES = {"auto.offset.reset": "earliest", "commit.interval.ms": 1000, "statestore.cache.max.bytes": 64 << 20}


def report(what, ours, peer="", ratio=None):
    print(f"| {what} | {ours} | {peer} | {'' if ratio is None else f'{ratio:.2f}x'} |", flush=True)


class SqlServer(Process):
    def __init__(self, options, service, port=None):
        self.port = port or free_port()
        with open(f"{options.work}/sql-{self.port}.log", "a") as log:
            super().__init__([options.platform, "sql-server", "--bootstrap-servers", options.broker, "--sql-port", str(self.port),
                              "--ksql-service-id", service, "--sql-state-dir", f"{options.work}/sql-{self.port}"], stdout=subprocess.PIPE, stderr=log)
        assert self.process.stdout.readline().startswith(b"ready"), "the SQL server did not start"

    def run(self, statements, **properties):
        body = json.dumps({"ksql": statements, "streamsProperties": PROPERTIES | properties}).encode()
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/ksql", body) as response:
            return json.load(response)

    def create(self, statement, **properties):
        return self.run(SOURCES + statement, **properties)[-1]["commandStatus"]["queryId"]

    def explain(self, query):
        return self.run(f"EXPLAIN {query};")[0]["queryDescription"]

    def finish(self, query, records):
        """Waits until a query has processed its records. Pausing it commits them."""
        while self.explain(query).get("metrics", {}).get("processedRecords", 0) < records:
            time.sleep(0.25)
        self.run(f"PAUSE {query};")


class Benchmark:
    def __init__(self, options):
        self.options = options
        self.peer("generate", str(options.bids))

    def peer(self, *arguments):
        return subprocess.run([self.options.peer, self.options.broker, *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout

    def jobs(self):
        bids = self.options.bids
        for job, statement in JOBS.items():
            figures = dict(field.split("=") for field in self.peer("run", job, "at_least_once", "streams").split() if "=" in field)
            inputs = bids + (bids // BIDS_PER_AUCTION if "join" in job else 0)
            processed = 2 * bids if job == "count" else inputs
            name = job.replace("-", "_").upper() + "_RESULTS"
            with SqlServer(self.options, f"{job}_") as server:
                # The peer also warms up first. Its figure leaves out the JIT compiler's time, and ours does not.
                server.finish(server.create(statement.format(f"WARM_{name}")), processed // 2)
                before = server.cpu_seconds()
                server.finish(server.create(statement.format(name)), processed)
                rate = inputs / (server.cpu_seconds() - before)
                megabytes = server.megabytes("VmHWM")
                self.peer("check", job, name)
                kind = statement.split()[1]
                server.run(f"DROP {kind} {name} DELETE TOPIC; DROP {kind} WARM_{name} DELETE TOPIC;")
            peer_rate, peer_megabytes = float(figures["per_processor_second"]), float(figures["resident_mb"])
            report(f"{job}, records per CPU second", f"{rate:,.0f}", f"{peer_rate:,.0f}", rate / peer_rate)
            report(f"{job}, peak memory", f"{megabytes:.0f} MB", f"{peer_megabytes:.0f} MB", megabytes / peer_megabytes)

    def queries(self, count=100):
        with SqlServer(self.options, "small_") as server:
            server.run("CREATE STREAM small (k INT KEY, n INT) WITH (KAFKA_TOPIC='small', VALUE_FORMAT='JSON', PARTITIONS=1);")
            server.run("".join(f"INSERT INTO small VALUES ({key}, {key});" for key in range(100)))
            queries = [server.create(f"CREATE TABLE small_{index} AS SELECT k, SUM(n) FROM small GROUP BY k;") for index in range(count)]
            for query in queries:
                wait_until(lambda: server.explain(query)["metrics"]["processedRecords"] == 100)
            time.sleep(5)
            report(f"Memory with {count} small aggregations", f"{server.megabytes():.0f} MB")

    def keys(self):
        peaks, rates = [], []
        for keys in [self.options.bids // 10, self.options.bids]:
            with SqlServer(self.options, f"keys{keys}_") as server:
                statement = f"CREATE TABLE keys_{keys} AS SELECT (ROWOFFSET * {PARTITIONS} + ROWPARTITION) % {keys} AS k, COUNT(*) FROM bids " \
                            f"GROUP BY (ROWOFFSET * {PARTITIONS} + ROWPARTITION) % {keys};"
                server.finish(server.create(statement), 2 * self.options.bids)
                peaks.append(server.megabytes("VmHWM"))
                rates.append(self.options.bids / server.cpu_seconds())
                server.run(f"DROP TABLE keys_{keys} DELETE TOPIC;")
        report("Peak memory of a count with ten times the keys", f"{peaks[1]:.0f} MB", f"{peaks[0]:.0f} MB", peaks[1] / peaks[0])
        report("Its records per CPU second", f"{rates[1]:,.0f}", f"{rates[0]:,.0f}", rates[1] / rates[0])

    def kills(self):
        options, chance = self.options, random.Random(1)
        jobs = {"stream-join": "KILLED_JOIN", "window": "KILLED_WINDOW"}
        with contextlib.ExitStack() as started:
            servers = [started.enter_context(SqlServer(options, "kills_")) for _ in range(3)]
            queries = [servers[0].create(JOBS[job].format(name), **{"processing.guarantee": "exactly_once_v2", "commit.interval.ms": 200})
                       for job, name in jobs.items()]
            groups = [servers[0].explain(query)["consumerGroupId"] for query in queries]
            # The quota makes the input last for about eight seconds for each kill, which is longer than a restart takes on a busy machine.
            self.set_quota(groups, "--add", f"consumer_byte_rate={options.bids * BID_BYTES // (8 * options.kills)}")
            for kill in range(options.kills):
                time.sleep(chance.uniform(0.2, 2))
                servers[kill % 3].__exit__()
                servers[kill % 3] = started.enter_context(SqlServer(options, "kills_", servers[kill % 3].port))
            progress = ", ".join(f"{self.committed(group) / options.bids:.0%}" for group in groups)
            if any(self.committed(group) >= options.bids for group in groups):
                raise RuntimeError(f"a query had finished before the last kill ({progress}), so some kills tested nothing")
            self.set_quota(groups, "--remove", "consumer_byte_rate")
            while any(self.committed(group) < options.bids for group in groups):
                time.sleep(1)
            for job, name in jobs.items():
                self.peer("check", job, name)
        report(f"A join and a windowed count through {options.kills} kills", f"equal checksums; committed at the last kill: {progress}")

    def set_quota(self, groups, *change):
        for group in groups:
            command = [self.options.platform, "quotas", "alter", "-b", self.options.broker, "--client-id", f"{group}-consumer", *change]
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    def committed(self, group):
        with contextlib.closing(Consumer({"bootstrap.servers": self.options.broker, "group.id": group, "isolation.level": "read_uncommitted"})) as consumer:
            return sum(max(0, partition.offset) for partition in consumer.committed([TopicPartition("bids", index) for index in range(PARTITIONS)]))


def main():
    parser = argparse.ArgumentParser()
    for name in ["platform", "broker", "work", "only", "peer"]:
        parser.add_argument(f"--{name}", required=True)
    for name in ["bids", "kills"]:
        parser.add_argument(f"--{name}", type=int, required=True)
    options = parser.parse_args()
    benchmark = Benchmark(options)
    print("| Measurement | Platform | Peer | Ratio |\n|--|--:|--:|--:|")
    for name in options.only.split(","):
        getattr(benchmark, name)()


if __name__ == "__main__":
    main()
