#!/bin/bash
# Measures what a cluster of three processes promises, and writes a Markdown table: gaps in acknowledgements when a leader or the
# controller goes, thousands of partitions that are led elsewhere, the rate with three replicas, a fourth broker.
#   bench/cluster.sh [--partitions 10000] [--metadata 100000] [--records 1000000] [--markdown FILE] [--data-dir DIR] [--only failover,...]
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh partitions=10000 metadata=100000 records=1000000 markdown= data-dir= \
    only=failover,controller,elections,metadata,rate,fourth -- "$@"
source bench/shared/cluster.sh
# BENCH_PLATFORM: a folder with a published platform, to measure another one.
if [ -n "${BENCH_PLATFORM:-}" ]; then published=$BENCH_PLATFORM; else publish_broker; fi
python=/usr/bin/python3
$python -c 'import confluent_kafka' || { echo "Debian's python3-confluent-kafka is needed" >&2; exit 1; }
table=$work/table.md
printf '| what | measured | aim |\n|---|---:|---:|\n' >"$table"
row() { echo "| $1 | $2 | $3 |" | tee -a "$table"; }
wants() { [[ ",$only," == *",$1,"* ]]; }
field() { $python -c 'import json,sys; v=json.load(sys.stdin)
for k in sys.argv[1].split("."): v=v[k]
print(v)' "$1"; }

leader_of() { platform topics describe "$1" --json -b "$servers" | $python -c 'import json, sys; print(json.load(sys.stdin)[0]["leader"])'; }
leader_of_quorum() { platform quorum describe --json -b "$servers" | field leaderId; }

# gap SIGNAL NODE: the longest gap in acknowledgements, in ms, when a node gets a signal under 2,000 messages a second.
gap() {
    local out=$work/gap.$RANDOM
    $python bench/cluster_gap.py "$servers" gap 2000 30 >"$out" 2>"$out.err" &
    local writer=$!
    await "$out" '^ready' >/dev/null
    sleep 5; kill -USR1 $writer; kill "$1" "${pids[$2]}"
    wait $writer
    tail -1 "$out" | field gap_ms
}

failover() {
    local id
    start_cluster "$1" broker,controller broker,controller broker,controller -- "${@:4}"
    platform topics create gap -p 1 -r 3 -c min.insync.replicas=2 -b "$servers" >/dev/null
    id=$(leader_of gap); row "$2, kill -9 of the leader" "$(gap -9 "$id") ms" "$3"
    if [ "$1" = fast ]; then
        start_node "$id" broker,controller; await "$work/$cluster-$id.out" 'ready: \K.*' >/dev/null
        sleep 5
        id=$(leader_of gap); row "longest gap in acknowledgements, the leader stops in order" "$(gap -TERM "$id") ms" "300 ms"
    fi
    stop_cluster
}

if wants failover; then
    failover fast "longest gap in acknowledgements at 2,000 messages/s, acks=all, session of 2 s" "3000 ms" \
        broker.session.timeout.ms=2000 broker.heartbeat.interval.ms=500
    failover slow "the same with Kafka's default timeouts" "1500 ms"
fi

# controller WHAT AIM PROPERTY...: controllers of their own, so that only the controller goes.
controller() {
    local what=$1 aim=$2 id begun; shift 2
    start_cluster control controller controller controller broker -- "$@"
    id=$(leader_of_quorum)
    begun=$(date +%s%N); kill -9 "${pids[id]}"
    until platform topics create "after-$RANDOM" -p 1 -r 1 -b "$servers" >/dev/null 2>&1; do :; done
    row "$what" "$((($(date +%s%N) - begun) / 1000000)) ms" "$aim"
    stop_cluster
}

if wants controller; then
    controller "controller killed, until a process that is started for it has created a topic; fetch timeout 500 ms" "1500 ms" \
        controller.quorum.fetch.timeout.ms=500 controller.quorum.election.timeout.ms=300
    controller "the same with Kafka's default timeouts (2 s without a fetch)" "-" controller.quorum.fetch.timeout.ms=2000
fi

if wants elections; then
    start_cluster many broker,controller broker,controller broker,controller -- \
        broker.session.timeout.ms=6000 auto.leader.rebalance.enable=false
    id=$(leader_of_quorum); victim=$((id % 3 + 1))
    read -r led created before told after < <($python bench/cluster_elections.py \
        "$servers" "$victim" "${pids[victim]}" "$partitions" "$work/many-$id.out")
    row "$led partitions with three replicas created, all led by one of three brokers" "$created ms" "-"
    row "that broker killed: since it was taken for dead, until clients are told of other leaders for all of them" "$told ms" "2000 ms"
    row "a record with acks=all to each of them, one request a partition: before, and then" "$before ms, $after ms" "-"
    stop_cluster
fi

# metadata_at_scale: partitions lie on brokers that only register; a real broker, on which nothing is placed, serves clients.
metadata_at_scale() {
    local load=artifacts/bin/Load/release/Platform.Load bytes ms stand_ins
    dotnet build bench/load -c Release -v q --nologo
    start_cluster meta controller broker -- metadata.log.max.snapshot.interval.ms=10000
    platform brokers drain 2 -b "$servers" >/dev/null
    "$load" brokers --server "${controllers[1]}" --cluster-id "$cluster_id" >"$work/stand-ins.out" 2>&1 &
    stand_ins=$!; started+=("$stand_ins")
    await "$work/stand-ins.out" '^ready' >/dev/null
    row "$metadata partitions with three replicas created through one controller, until a broker tells clients of all leaders" \
        "$($python bench/cluster_metadata.py "$servers" create "$metadata") ms" "60000 ms"
    sleep 20        # a snapshot with all of them is due
    read -r bytes ms < <(grep -oP 'snapshot up to .*, \K\d+ bytes in \d+' "$work/meta-1.out" | tail -1 | sed 's/bytes in //')
    row "a snapshot of them written, $((bytes / 1000000)) MB" "$ms ms" "-"
    row "resident memory of the controller" "$(resident 1) MB" "1500 MB"
    row "resident memory of the broker that serves the metadata" "$(resident 2) MB" "-"
    kill_nodes
    start_node 1 controller; start_node 2 broker
    row "both killed and started again, until all leaders are told" \
        "$($python bench/cluster_metadata.py "$servers" await "$metadata") ms" "10000 ms"
    row "resident memory of the controller after that" "$(resident 1) MB" "1500 MB"
    kill "$stand_ins"
    row "the brokers that hold them gone, until clients are told that none has a leader; a session of 9 s is part of it" \
        "$($python bench/cluster_metadata.py "$servers" lose "$metadata") ms" "-"
    stop_cluster
}
resident() { awk '/^VmRSS/ { print int($2 / 1000) }' "/proc/${pids[$1]}/status"; }
if wants metadata; then metadata_at_scale; fi

perf() { platform perf produce "$@" --json -b "$servers" 2>/dev/null; }
# Memory that a virtual machine touches for the first time is written at a tenth of the speed of other memory, and three nodes touch
# three times as much. So logs stay small in both runs: what is measured is the work of the nodes.
small_logs=(log.retention.check.interval.ms=500 log.segment.bytes=67108864 log.retention.bytes=1 log.segment.delete.delay.ms=0)
if wants rate; then
    start_cluster one broker,controller -- offsets.topic.replication.factor=1 "${small_logs[@]}"
    platform topics create rate -p 6 -r 1 -b "$servers" >/dev/null
    perf rate -n $((records / 4)) -s 1000 --acks 1 >/dev/null
    single=$(perf rate -n "$records" -s 1000 --acks 1 | field recordsPerSecond)
    stop_cluster
    start_cluster three broker,controller broker,controller broker,controller -- "${small_logs[@]}"
    platform topics create rate -p 6 -r 3 -c min.insync.replicas=2 -b "$servers" >/dev/null
    perf rate -n $((records / 4)) -s 1000 --acks all >/dev/null
    triple=$(perf rate -n "$records" -s 1000 --acks all | field recordsPerSecond)
    row "records of 1,000 bytes a second, one node, acks=1" "$single" "-"
    row "the same with three nodes, three replicas, acks=all" "$triple" "-"
    row "of the rate of one node" "$($python -c "print(round(100 * $triple / $single))") %" "25 %"
    third=$($python -c "print(int($triple / 3))")
    # Deleting whole segments every other second would be in the latency.
    platform topics create latency -p 6 -r 3 -c min.insync.replicas=2 -c retention.bytes=-1 -c segment.bytes=1073741824 -b "$servers" >/dev/null
    # The first second is that of a process that is still being compiled, the one that measures.
    row "p99 of the latency at a third of that rate ($third a second)" \
        "$(perf latency -n $((third * 21)) --warmup-records "$third" -s 1000 --acks all --throughput "$third" | field latencyMs.p99) ms" "25 ms"
    stop_cluster
fi

if wants fourth; then
    start_cluster grow broker,controller broker,controller broker,controller broker -- auto.leader.rebalance.enable=true
    for i in 1 2; do platform topics create "grow-$i" -p 500 -r 2 -b "${servers%,*}" >/dev/null; done
    perf grow-1 -n "$records" -s 500 --acks all >/dev/null; perf grow-2 -n "$records" -s 500 --acks all >/dev/null
    platform brokers drain 4 -b "$servers" >/dev/null
    calm=$(perf grow-1 -n 20000 -s 100 --acks all --throughput 1000 | field latencyMs.p99)
    platform brokers undrain 4 -b "$servers" >/dev/null
    begun=$(date +%s%N)
    platform rebalance run --throttle 20 -b "$servers" >"$work/rebalance.out" 2>&1 & moving=$!
    moved=$(perf grow-1 -n 20000 -s 100 --acks all --throughput 1000 | field latencyMs.p99)
    wait $moving || { tail -5 "$work/rebalance.out" >&2; }
    row "a fourth broker gets its share of 1,000 partitions, throttle 20 MB/s" "$((($(date +%s%N) - begun) / 1000000000)) s" "-"
    row "p99 of producers before, and meanwhile" "$calm ms, $moved ms" "at most twice"
    stop_cluster
fi
[ -z "$markdown" ] || cp "$table" "$markdown"
