"""A top ten over a JSON topic without a stream, next to kcat piped into jq, sort and uniq."""

import json
import random
from collections import Counter
from pathlib import Path

from benchmarks.sql import SqlServer
from harness.cluster import Cluster
from harness.process import BenchmarkError, Stopwatch, execute, free_port, request
from harness.run import Run

Ranking = list[tuple[str, int]]
COUNTRIES = [first + second for first in "ABCDEFGHIJKLMN" for second in "ABCDEFGHIJKLMN"]
PARTITIONS = 6
QUERY = "SELECT country, COUNT(*) AS n FROM {} GROUP BY country ORDER BY n DESC, country LIMIT 10;"
PIPELINE = "export LC_ALL=C; kcat -C -b {} -t orders -e -q | jq -r .country | sort | uniq -c | sort -k1,1nr -k2 | head"


def measure(run: Run) -> None:
    records = run.size.records
    with Cluster(run.platform) as cluster:
        expected = load(cluster, "orders", records)
        expected_of_tenth = load(cluster, "tenth", records // 10)
        for side in run.turns([run.peer, run.platform]):
            if side.is_peer:
                seconds = run_pipeline(cluster, expected)
            else:
                seconds, memory = run_query(run, cluster, "orders", expected)
                _, memory_of_tenth = run_query(run, cluster, "tenth", expected_of_tenth)
                run.record(side, "Peak memory, MB", memory)
                run.record(side, "Peak memory, relative to a tenth of the records", memory / memory_of_tenth)
            run.record(side, "Top ten: records per second", records / seconds)


def load(cluster: Cluster, topic: str, records: int) -> Ranking:
    """Writes orders of about 120 bytes, and returns their top ten."""
    weights = [1 / rank for rank in range(1, len(COUNTRIES) + 1)]
    countries = random.Random(records).choices(COUNTRIES, weights, k=records)
    file = Path(f"{topic}.json")
    with file.open("w") as lines:
        for number, country in enumerate(countries):
            order = {"order_id": number, "customer": f"user-{number % 99_991}", "country": country}
            details = {"amount": number % 10_000 / 100, "items": number % 7, "status": "shipped"}
            print(json.dumps(order | details), file=lines)
    cluster.create_topic(topic, PARTITIONS)
    execute("kcat", "-P", "-b", cluster.servers, "-t", topic, "-l", file)
    file.unlink()
    return sorted(Counter(countries).items(), key=lambda entry: (-entry[1], entry[0]))[:10]


def run_pipeline(cluster: Cluster, expected: Ranking) -> float:
    with Stopwatch() as watch:
        output = execute("sh", "-c", PIPELINE.format(cluster.servers))
    check([(country, int(count)) for count, country in map(str.split, output.splitlines())], expected)
    return watch.seconds


def run_query(run: Run, cluster: Cluster, topic: str, expected: Ranking) -> tuple[float, float]:
    """Returns the seconds and the peak memory of a new server's first query."""
    port = free_port()
    with SqlServer(run.platform, cluster, f"ask{port}_", port) as server:
        server.wait_for("^ready")
        with Stopwatch() as watch:
            items = request("POST", f"http://127.0.0.1:{port}/query", {"ksql": QUERY.format(topic)})
        check([tuple(item["row"]["columns"]) for item in items if "row" in item], expected)
        return watch.seconds, server.megabytes(peak=True)


def check(actual: Ranking, expected: Ranking) -> None:
    if actual != expected:
        raise BenchmarkError(f"The top ten are {actual}, but should be {expected}.")
