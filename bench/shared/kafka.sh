# Sourced by scripts of bench, after broker.sh: one node of Apache Kafka, found by KAFKA_HOME, with a heap of 1 GB and the flags of its own start script.

jars=$(ls -d "${KAFKA_HOME:-}"/lib{s,}/kafka-server-4*.jar 2>/dev/null | head -1 || true)
if [ -z "$jars" ]; then
    echo "KAFKA_HOME='${KAFKA_HOME:-}' holds no Apache Kafka 4.x; get it from https://kafka.apache.org/downloads and set KAFKA_HOME to its folder" >&2
    exit 2
fi
kafka=(java -Xms1g -Xmx1g -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35
    -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$(dirname "$jars")/*")

# format_kafka NAME [PROPERTY...]: as format_broker, by Kafka's own tool.
format_kafka() {
    format_broker "$@"
    rm -rf "${work:?}/$1"
    "${kafka[@]}" kafka.tools.StorageTool format --config "$work/$1.properties" \
        --cluster-id "$("$published/platform" storage random-uuid)" >"$work/format.out"
}

# start_kafka NAME [PROPERTY...]: as start_broker.
start_kafka() {
    format_kafka "$@"
    "${kafka[@]}" kafka.Kafka "$work/$1.properties" >"$work/$1.out" 2>&1 &
    broker_pid=$!; started+=("$broker_pid")
    await_broker "$1"
}

# enter_reno_namespace ARGUMENT...: publishes the broker, and runs the calling script again in a network namespace of its own.
# Platform selects Reno for loopback listeners, while Kafka keeps the host's congestion control. The namespace gives both Reno.
enter_reno_namespace() {
    if [ -z "${BENCH_IN_NAMESPACE:-}" ]; then
        [ -n "${PUBLISHED:-}" ] || publish_broker
        BENCH_IN_NAMESPACE=1 unshare --net $([ "$(id -u)" = 0 ] || echo --map-root-user) "bench/$(basename "$0")" "$@"
        exit
    fi
    ip link set lo up
    echo reno >/proc/sys/net/ipv4/tcp_congestion_control
}
