#!/bin/bash
# Measures the processor time of compacting one partition in which every key was written twice, in Apache Kafka and in Platform, in turns.
#   KAFKA_HOME=/opt/kafka_2.13-4.4.0 bench/compaction.sh [--keys 10000000] [--rounds 2] [--data-dir DIR]
# Both have Kafka's default of 128 MB for keys, and so need several passes. PUBLISHED names a folder with a platform that was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh keys=10000000 rounds=2 data-dir= -- "$@"
source bench/shared/kafka.sh
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker

platform() { "$published/platform" "$@" -b "$broker" >/dev/null; }

# compact START NAME: sets took to hundredths of a second of the server's processor time.
compact() {
    local records=$((2 * keys)) before
    "$1" "$2" log.cleaner.backoff.ms=200 log.segment.delete.delay.ms=0
    platform topics create keyed -p 1 -r 1 -c segment.bytes=100000000 -c min.cleanable.dirty.ratio=0
    platform perf produce keyed -n "$records" -s 20 --keys "$keys" 2>/dev/null
    # The segment that is written to is not compacted: one more record closes it.
    platform topics alter keyed -c segment.ms=1000
    sleep 5
    platform perf produce keyed -n 1 -s 20 --keys 1 2>/dev/null
    before=$(used "$broker_pid")
    platform topics alter keyed -c cleanup.policy=compact
    until grep -qs "^keyed 0 $records$" "$work/$2/cleaner-offset-checkpoint"; do kill -0 "$broker_pid"; sleep 0.1; done
    took=$(($(used "$broker_pid") - before))
    kill -9 "$broker_pid"; wait "$broker_pid" 2>/dev/null || true
    rm -rf "${work:?}/$2"
}

printf '| compaction of %s keys, processor time in s | Apache Kafka | Platform | ratio |\n|---|---:|---:|---:|\n' "$keys"
for round in $(seq "$rounds"); do
    compact start_kafka kafka; theirs=$took
    compact start_broker platform
    awk "BEGIN { printf \"| round $round | %.1f | %.1f | %.2f |\n\", $theirs / 100, $took / 100, $took / $theirs }"
done
