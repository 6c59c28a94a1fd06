#!/bin/bash
# Measures what the number of partitions costs, and writes a Markdown table: three nodes at rest and under a steady load of single records with
# acks=all, a node alone that starts, is killed and stands still with many, one partition among many, a broker that was paused, and `platform dev`
# with as many topics and groups.
#   bench/partitions.sh [--many 10000] [--alone 50000] [--seconds 20] [--data-dir DIR] [--only replicated,idle,...]
# PUBLISHED names a folder with a platform that was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh many=10000 alone=50000 seconds=20 data-dir= only=idle,replicated,librdkafka,alone,beside,pause,dev -- "$@"
source bench/shared/cluster.sh
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker

printf '| what | measured | aim |\n|---|---:|---:|\n'
row() { echo "| $1 | $2 | $3 |"; }
wants() { [[ ",$only," == *",$1,"* ]]; }
resident() { awk '/^VmRSS/ { print int($2 / 1000) }' "/proc/$1/status"; }
now_ms() { echo $(($(date +%s%N) / 1000000)); }

# create NAME PARTITIONS REPLICAS: in topics of 1,000 at most; returns when all have leaders and followers.
create() {
    local name=$1 left=$2 i=0 size
    while [ "$left" -gt 0 ]; do
        size=$((left > 1000 ? 1000 : left)) left=$((left - 1000)) i=$((i + 1))
        platform topics create "$name-$i" -p "$size" -r "$3" -b "$servers" >/dev/null
    done
}

three_nodes() { start_cluster "$1" broker,controller broker,controller broker,controller -- log.retention.check.interval.ms=30000 "${@:2}"; }

# idle PARTITIONS AIM
idle() {
    local before
    three_nodes "idle$1"
    create quiet "$1" 3
    sleep 60        # the last methods are compiled
    before=$(used "${pids[@]}"); sleep 20
    row "three nodes at rest, $1 partitions with three replicas, of a core" "$(awk "BEGIN { printf \"%.1f\", ($(used "${pids[@]}") - $before) / 20 }") %" "$2"
    stop_cluster
}
if wants idle; then idle 12 "3 %"; idle 2000 "4 %"; fi

# steady PARTITIONS RECORDS_A_SECOND AIM: the topic's records have as many keys as it has partitions. A batch has room for one record, or few
# partitions would get several at once, and have less work.
steady() {
    local before result
    three_nodes "steady$1" min.insync.replicas=2
    # Of many partitions the answer may come later than its client waits.
    platform topics create steady -p "$1" -r 3 -b "$servers" >/dev/null 2>&1 || sleep 20
    sleep 10
    platform perf produce steady -n $(($2 * 10)) -s 100 --batch-size 200 --keys "$1" --throughput "$2" --acks all -b "$servers" >/dev/null 2>&1
    before=$(used "${pids[@]}")
    result=$(platform perf produce steady -n $(($2 * (seconds + 3))) --warmup-records $(($2 * 3)) -s 100 --keys "$1" --throughput "$2" --acks all \
        --batch-size 200 --json -b "$servers" 2>/dev/null)
    row "$1 partitions with three replicas, $2 single records a second, acks=all: p50, p99; processor time of the nodes" \
        "$(python3 -c 'import json, sys; r = json.loads(sys.argv[1]); print(r["latencyMs"]["p50"], "ms,", r["latencyMs"]["p99"], "ms")' "$result"); $(awk "BEGIN { printf \"%.0f\", ($(used "${pids[@]}") - $before) / ($seconds + 3) }") % of a core" "$3"
    stop_cluster
}
if wants replicated; then steady 100 10000 "-"; steady 2000 10000 "100 ms"; steady "$many" 5000 "250 ms"; fi

# librdkafka_p99 PARTITIONS: sets p99. librdkafka sends one request for each partition, and the nodes start with a common limit of open files.
librdkafka_p99() {
    three_nodes "librdkafka$1" min.insync.replicas=2
    platform topics create single -p "$1" -r 3 -b "$servers" >/dev/null
    sleep 10
    p99=$(/usr/bin/python3 bench/partitions_latency.py "$servers" single "$1" 15)
    stop_cluster
}
if wants librdkafka; then
    files=$(ulimit -Sn); ulimit -Sn 20000
    librdkafka_p99 100; few=$p99
    librdkafka_p99 2000
    ulimit -Sn "$files"
    row "librdkafka, 10,000 single records per second, acks=all: p99 with 100 partitions; with 2,000" "$few ms; $p99 ms" "1.3 times"
fi

# start_again: sets took to the milliseconds until the node says that it serves.
start_again() {
    local begun; begun=$(now_ms)
    start_node 1 broker,controller
    await "$work/$cluster-1.out" 'ready: \K.*' >/dev/null
    took=$(($(now_ms) - begun))
}
if wants alone; then
    start_cluster alone broker,controller -- offsets.topic.replication.factor=1 default.replication.factor=1
    create lone "$alone" 1
    kill "${pids[1]}"; while kill -0 "${pids[1]}" 2>/dev/null; do sleep 0.05; done
    start_again
    row "a node with $alone partitions: start after it was stopped in order" "$took ms" "5000 ms"
    sleep 20
    row "its memory at rest" "$(resident "${pids[1]}") MB" "500 MB"
    before=$(used "${pids[1]}"); sleep 20
    row "what it takes at rest, of a core" "$(awk "BEGIN { printf \"%.1f\", ($(used "${pids[1]}") - $before) / 20 }") %" "-"
    kill_nodes
    start_again
    row "start after kill -9" "$took ms" "8000 ms"
    stop_cluster
fi

# one: the p99 of single records into one partition.
one() {
    platform perf produce one -n $((1000 * (seconds + 3))) --warmup-records 3000 -s 100 --throughput 1000 --acks all --json -b "$servers" 2>/dev/null |
        python3 -c 'import json, sys; print(json.load(sys.stdin)["latencyMs"]["p99"])'
}
if wants beside; then
    start_cluster beside broker,controller -- offsets.topic.replication.factor=1 default.replication.factor=1
    platform topics create one -p 1 -r 1 -b "$servers" >/dev/null
    one >/dev/null
    before=$(one)
    create others "$many" 1
    sleep 20
    row "1,000 single records a second into one partition, acks=all: p99 alone; beside $many other partitions" "$before ms; $(one) ms" "1.2 times"
    stop_cluster
fi

if wants pause; then
    three_nodes pause
    /usr/bin/python3 bench/cluster_metadata.py "$servers" create "$alone" >/dev/null
    /usr/bin/python3 bench/cluster_metadata.py "$servers" sync "$alone" >/dev/null
    kill -STOP "${pids[3]}"; sleep 30; kill -CONT "${pids[3]}"
    row "a broker with $alone partitions stands still for 30 s: until all its replicas are in sync again" \
        "$(/usr/bin/python3 bench/cluster_metadata.py "$servers" sync "$alone") ms" "15000 ms"
    stop_cluster
fi

if wants dev; then
    "$published/platform" dev --data-dir "$work/dev" --kafka-port 0 --registry-port 0 --rest-port 0 --dashboard-port 0 >"$work/dev.out" 2>&1 &
    dev=$!; started+=("$dev")
    await "$work/dev.out" '^ready$' >/dev/null
    python3 bench/many_groups.py "$(await "$work/dev.out" '^kafka\s+\K\S+')" "$many" "$many"
    sleep 90        # its rates come to rest, and the last methods are compiled
    before=$(used "$dev")
    # It grows until garbage is collected.
    most=0; for _ in $(seq 30); do sleep 2; now=$(resident "$dev"); [ "$now" -le "$most" ] || most=$now; done
    row "\`platform dev\` with $many topics and $many groups at rest, for a minute: of a core; most memory" \
        "$(awk "BEGIN { printf \"%.1f\", ($(used "$dev") - $before) / 60 }") %; $most MB" "3 %; 300 MB"
    kill "$dev"
fi
