#!/bin/bash
# Measures Platform beside Apache Kafka, one node each, in turns, and writes the medians into docs/performance.md. Fails when a line is worse than
# there by more than the noise of the run.
#   KAFKA_HOME=/opt/kafka_2.13-4.4.0 bench/kafka.sh [--rounds 5] [--seconds 2] [--data-dir DIR]
# Needs Java 17. Kafka gets a heap of 1 GB and the flags of its own start script. Nothing else should run on the machine meanwhile.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh rounds=5 seconds=2 data-dir= -- "$@"
source bench/shared/kafka.sh
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
dotnet build bench/load -c Release -v q --nologo
load=artifacts/bin/Load/release/Platform.Load
# Both keep the segments that they write to and hardly more.
settings=(log.segment.bytes=96000000 log.retention.bytes=1 log.retention.ms=-1 log.retention.check.interval.ms=100
    log.segment.delete.delay.ms=0 auto.create.topics.enable=true transaction.state.log.replication.factor=1
    transaction.state.log.min.isr=1 share.coordinator.state.topic.replication.factor=1 share.coordinator.state.topic.min.isr=1)

echo "starts" >&2
for i in $(seq "$rounds"); do
    format_kafka "k$i" "${settings[@]}"
    "$load" start --server "$broker" --settle-ms 3000 --command "${kafka[*]} kafka.Kafka $work/k$i.properties" >>"$work/starts-kafka"
    format_broker "p$i" "${settings[@]}"
    "$load" start --server "$broker" --settle-ms 3000 --command "$published/platform broker $work/p$i.properties" >>"$work/starts-platform"
    rm -rf "${work:?}/k$i" "${work:?}/p$i"
done

start_kafka kafka "${settings[@]}"
kafka_pid=$broker_pid kafka_at=$broker
start_broker platform "${settings[@]}"

compare() {
    "$load" compare "$@" --bare "$kafka_at" --bare-pid "$kafka_pid" --echo "$kafka_at" --echo-pid "$kafka_pid" \
        --broker "$broker" --broker-pid "$broker_pid" >&2
}
# Java gets fast with use, and new topics have no leader at once.
compare --rounds 1 --seconds "$seconds" || true
compare --rounds "$rounds" --seconds "$seconds" --results "$work/results.json"
if /usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null; then
    for _ in $(seq "$rounds"); do
        /usr/bin/python3 bench/librdkafka_produce.py "$kafka_at" bench >>"$work/rd-kafka"
        /usr/bin/python3 bench/librdkafka_produce.py "$broker" bench >>"$work/rd-platform"
    done
fi
resident() { awk '/VmRSS/ { printf "%d", $2 / 1000 }' "/proc/$1/status"; }

echo "$(resident "$kafka_pid") $(resident "$broker_pid")" >"$work/loaded"
python3 bench/kafka_table.py "$work" docs/performance.md
