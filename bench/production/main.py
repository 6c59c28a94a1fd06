"""The measurements of bench/production.sh."""
import argparse
import signal
import statistics
import sys
import time
from pathlib import Path

import chart
from cluster import NODES, Cluster

BEGIN, END = "<!-- written by bench/production.sh -->", "<!-- end of bench/production.sh -->"
FAILOVER_RATE, FAILOVER_SECONDS = 2_000, 20
# With this linger.ms, the size of a batch no longer depends on how fast the broker responds.
LONG_LINGER_MS = 100


def in_turns(clusters, rate, seconds, rounds, linger="default"):
    """Returns the median of each figure, for each cluster."""
    runs = {cluster: [] for cluster in clusters}
    for _ in range(rounds):
        for cluster in clusters:
            figures = cluster.run(rate, seconds, linger=linger)
            print(cluster.name, int(rate), figures, file=sys.stderr)
            runs[cluster].append(figures | {"cpu_per_gb": figures["cpu"] / figures["bytes"] * 1e9})
    return [{name: statistics.median(run[name] for run in runs[cluster]) for name in runs[cluster][0]} for cluster in clusters]


def measure_load(options, clusters):
    in_turns(clusters, 0, options.warmup, 1)
    highest = [figures["rate"] for figures in in_turns(clusters, 0, options.seconds, options.rounds)]
    # Small batches take other code paths, which the JIT compilers have not seen yet.
    in_turns(clusters, highest[0] / 4, options.warmup // 2, 1)
    half = in_turns(clusters, highest[0] / 2, options.seconds, options.rounds)
    in_turns(clusters, highest[0] / 2, options.seconds, 1, LONG_LINGER_MS)
    lingering = in_turns(clusters, highest[0] / 2, options.seconds, options.rounds, LONG_LINGER_MS)
    curves = {}
    for cluster, top, middle in zip(clusters, highest, half):
        others = [in_turns([cluster], top * share, options.seconds, 1)[0] for share in (0.1, 0.3, 0.7, 0.85)] if options.document else []
        curves["Apache Kafka" if cluster.name == "kafka" else "Platform"] = sorted((run["rate"], run["p99"]) for run in [middle, *others])
    rows = [("Highest sustained throughput, records/s", *highest)]
    cost = [("broker CPU seconds per GB", "cpu_per_gb"), ("records per produce request", "per_request")]
    for label, name in [*cost, ("end-to-end p50, ms", "p50"), ("end-to-end p99, ms", "p99"), ("resident memory of the three nodes, MB", "memory")]:
        rows.append((f"At half of Kafka's highest rate: {label}", *(figures[name] for figures in half)))
    for label, name in cost:
        rows.append((f"At that rate with `linger.ms={LONG_LINGER_MS}`: {label}", *(figures[name] for figures in lingering)))
    return rows, curves


def gap_after_kill(cluster, is_controller):
    controller = cluster.controller()
    victim = controller if is_controller else next(node for node in NODES if node != controller)

    def kill_soon():
        time.sleep(3)
        cluster.kill(victim)

    gap = cluster.run(FAILOVER_RATE, FAILOVER_SECONDS, kill_soon)["gap"]
    print(cluster.name, "gap", gap, file=sys.stderr)
    cluster.start_node(victim)
    cluster.await_balance()
    cluster.run(FAILOVER_RATE, 5)
    return gap


def measure_failover(options, clusters):
    in_turns(clusters, FAILOVER_RATE, 10, 1)
    for label, is_controller in [("Longest gap in acknowledgements after `kill -9` of a leader, ms", False),
                                 ("The same when that node is also the active controller, ms", True)]:
        gaps = [[gap_after_kill(cluster, is_controller) for cluster in clusters] for _ in range(options.rounds)]
        yield label, *map(statistics.median, zip(*gaps))


def table_of(rows):
    def shown(value):
        return f"{value:,.0f}" if value >= 100 else f"{value:.1f}"
    lines = [f"| {label} | {shown(kafka)} | {shown(platform)} | {platform / kafka:.2f} |" for label, kafka, platform in rows]
    return "\n".join(["| Measurement | Apache Kafka | Platform | Ratio |", "|---|---:|---:|---:|", *lines])


def main():
    parser = argparse.ArgumentParser()
    for name in ["platform", "classpath", "work", "only"]:
        parser.add_argument(f"--{name}", required=True)
    for name in ["rounds", "seconds", "warmup"]:
        parser.add_argument(f"--{name}", type=int, required=True)
    parser.add_argument("--kafka", type=str.splitlines, required=True)
    parser.add_argument("--document", type=Path)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    with Cluster(options, "kafka") as kafka, Cluster(options, "platform") as platform:
        clusters = [kafka.start(), platform.start()]
        rows, curves = measure_load(options, clusters) if "load" in options.only else ([], {})
        rows += measure_failover(options, clusters) if "failover" in options.only else []
    print(table_of(rows))
    if options.document:
        text = options.document.read_text()
        options.document.write_text("\n".join([text.partition(BEGIN)[0] + BEGIN, table_of(rows), END + text.partition(END)[2]]))
        (options.document.parent / "images" / "latency-and-throughput.svg").write_text(chart.draw(curves))


if __name__ == "__main__":
    main()
