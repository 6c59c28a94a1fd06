#!/bin/bash
# Measures the broker against the bare servers, in turns, and writes a Markdown table of medians.
#   bench/run.sh [--rounds 5] [--seconds 3] [--segment-mb 96] [--markdown FILE] [--data-dir DIR] [--beside DIRECTORY]
# With --beside another published build takes the place of the bare servers: 100 % means as fast as that one.
# A data directory on tmpfs leaves the disk out of it: no page is written back.
# The figures of docs/reference/performance.md come from this script. Nothing else should run on the machine meanwhile.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh rounds=5 seconds=3 segment-mb=96 markdown= data-dir= beside= -- "$@"
publish_broker
dotnet build bench/limit -c Release -v q --nologo
dotnet build bench/load -c Release -v q --nologo
limit=artifacts/bin/Limit/release/Platform.Limit
load=artifacts/bin/Load/release/Platform.Load

# All keep the segments they write to and hardly more. A virtual machine's memory is slow when it is touched first, so
# that whoever keeps more would lose by what it keeps; docs/reference/performance.md has figures.
start_compared() {
    start_broker "$1" log.segment.bytes=${segment_mb}000000 log.retention.bytes=1 log.retention.ms=-1 \
        log.retention.check.interval.ms=100 log.segment.delete.delay.ms=0
}

start_bare_servers() {
    mkdir "$work/bare"
    "$limit" server --data-dir "$work/bare" --segment-mb "$segment_mb" >"$work/bare.out" 2>&1 &
    bare_pid=$!; started+=("$bare_pid")
    "$limit" echo >"$work/echo.out" 2>&1 &
    echo_pid=$!; started+=("$echo_pid")
    bare=$(await "$work/bare.out" '127\.0\.0\.1:\d+')
    echo_server=$(await "$work/echo.out" '127\.0\.0\.1:\d+')
}

librdkafka() { /usr/bin/python3 bench/librdkafka_produce.py "$1" bench; }

median() { sort -n | awk '{ value[NR] = $1 } END { printf "%.0f", (value[int((NR + 1) / 2)] + value[int(NR / 2) + 1]) / 2 }'; }

# compare ROUNDS [OPTION...]: adds them to the table.
compare() {
    "$load" compare --rounds "$1" "${@:2}" --seconds "$seconds" --markdown "$work/table.md" --results "$work/results.json" \
        --bare "$bare" --bare-pid "$bare_pid" --echo "$echo_server" --echo-pid "$echo_pid" \
        --broker "$broker" --broker-pid "$broker_pid"
    # Debian's Python client binds the C library, which most of the world produces with.
    /usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null || return 0
    # It is quick and uneven: three runs a round.
    for _ in $(seq $(($1 * 3))); do
        if ((++librdkafka_rounds % 2)); then
            bare_rate=$(librdkafka "$bare") broker_rate=$(librdkafka "$broker")
        else
            broker_rate=$(librdkafka "$broker") bare_rate=$(librdkafka "$bare")
        fi
        echo "$bare_rate $broker_rate" >>"$work/librdkafka"
    done
}
librdkafka_rounds=0

# The broker that touches its memory second fetches up to 8 % faster than its twin, for as long as both live, so that every
# second round has a fresh pair, and the builds start in turns: only rounds in fours treat both alike. Whoever is measured
# first in a fresh pair loses up to 20 %: a round that does not count comes before.
compare_builds() {
    for pair in $(seq $(((rounds + 1) / 2))); do
        if ((pair % 2)); then start_other "$pair"; start_compared "compared$pair"; else
            start_compared "compared$pair"
            compared=$broker compared_pid=$broker_pid
            start_other "$pair"
            broker=$compared broker_pid=$compared_pid
        fi
        compare 2 --warmup-rounds 1
        kill "$bare_pid" "$broker_pid"
        wait "$bare_pid" "$broker_pid" || true
        started=()
        rm -r "$work/other$pair" "$work/compared$pair"
    done
}

start_other() {
    published=$beside start_compared "other$1"
    bare=$broker bare_pid=$broker_pid echo_server=$broker echo_pid=$broker_pid
}

if [ -n "$beside" ]; then
    compare_builds
else
    start_bare_servers
    start_compared compared
    compare "$rounds"
fi
if [ -f "$work/librdkafka" ]; then
    echo "| librdkafka (Python), 1 KB records, acks=1 | records/s" \
        "| $(awk '{ print $1 }' "$work/librdkafka" | median) | $(awk '{ print $2 }' "$work/librdkafka" | median)" \
        "| $(awk '{ print 100 * $2 / $1 }' "$work/librdkafka" | median) % |" >>"$work/table.md"
fi
cat "$work/table.md"
if [ -n "$markdown" ]; then cp "$work/table.md" "$markdown"; fi
