#!/bin/bash
# Measures Platform and Apache Kafka in turns, one node each, and writes the medians into docs/reference/performance.md, whatever they are.
# The exit code is 1 if a result is worse than the previous one by more than the noise of the run.
#   KAFKA_HOME=/opt/kafka_2.13-4.4.0 bench/kafka.sh [--rounds 5] [--seconds 2] [--data-dir DIR]
# Needs Java 17, kcat and python3-confluent-kafka. Kafka gets a 1 GB heap and the flags of its own start script. Keep the machine otherwise idle.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh rounds=5 seconds=2 data-dir= -- "$@"
source bench/shared/kafka.sh
published=${PUBLISHED:-$published}
load=artifacts/bin/Load/release/Platform.Load

[ -n "${BENCH_IN_NAMESPACE:-}" ] || dotnet build bench/load -c Release -v q --nologo
enter_reno_namespace "$@"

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

records=400000
# measure_client NAME COMMAND...: appends the records per second that COMMAND prints, and the broker's CPU seconds per million records.
measure_client() {
    local before rate
    before=$(used "$pid")
    rate=$("${@:2}")
    echo "$rate $(($(used "$pid") - before))" | awk -v n=$records '{ print $1, $2 / 100 * 1e6 / n }' >>"$work/$1-$system"
}
java_tool() { java -Xmx512m -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$(dirname "$jars")/*" "org.apache.kafka.tools.$1" "${@:2}"; }
java_produce() {
    java_tool ProducerPerformance --bootstrap-server "$at" --topic "$topic" --num-records $records --record-size 1024 --throughput -1 | awk 'END { print $4 }'
}
# The last column is the rate of fetching, without the time it takes to join the group.
java_consume() { java_tool ConsumerPerformance --bootstrap-server "$at" --topic "$topic" --num-records $records | awk 'END { print $NF }'; }
# With its default queue, librdkafka pauses for a second whenever the application falls behind, and the rate would be that of the pauses.
kcat_consume() {
    local start=$EPOCHREALTIME
    kcat -C -q -b "$at" -t "$topic" -o beginning -c $records -f '' -X queued.min.messages=$records -X queued.max.messages.kbytes=1000000
    awk -v n=$records -v start="$start" -v end="$EPOCHREALTIME" 'BEGIN { print n / (end - start) }'
}
real_clients() {
    local system=$1 at=$2 pid=$3 topic=clients-$round
    "$published/platform" topics create "$topic" -b "$at" --config retention.bytes=-1 >/dev/null
    measure_client java-produce java_produce
    measure_client java-consume java_consume
    measure_client kcat-consume kcat_consume
    "$published/platform" topics delete "$topic" --permanent -b "$at" >/dev/null
    measure_client librdkafka-produce /usr/bin/python3 bench/librdkafka_produce.py "$at" bench 1024 $records
}
echo "real clients" >&2
for round in $(seq "$rounds"); do
    real_clients kafka "$kafka_at" "$kafka_pid"
    real_clients platform "$broker" "$broker_pid"
done

resident() { awk '/VmRSS/ { printf "%d", $2 / 1000 }' "/proc/$1/status"; }

echo "$(resident "$kafka_pid") $(resident "$broker_pid")" >"$work/loaded"
python3 bench/kafka_table.py "$work" docs/reference/performance.md
