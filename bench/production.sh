#!/bin/bash
# Measures three nodes of Apache Kafka and three of Platform in turns, with TLS, SCRAM, replication factor 3 and Apache Kafka's Java clients.
#   KAFKA_HOME=/opt/kafka_2.13-4.4.0 bench/production.sh [--rounds 3] [--seconds 15] [--warmup 120] [--only load,failover] [--data-dir DIR] [--write]
# It prints a Markdown table. --write also puts the table and the chart into docs/reference/performance.md. Keep the machine otherwise idle.
# PUBLISHED names a folder with a platform that was built before. It needs a JDK.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh rounds=3 seconds=15 warmup=120 only=load,failover data-dir= write -- "$@"
source bench/shared/kafka.sh
published=${PUBLISHED:-$published}
enter_reno_namespace "$@"

javac -cp "$(dirname "$jars")/*" -d "$work/classes" bench/production/Load.java
PYTHONPATH=bench/connect python3 -B bench/production/main.py --platform "$published/platform" --kafka "$(printf '%s\n' "${kafka[@]}")" \
    --classpath "$work/classes:$(dirname "$jars")/*" --work "$work" --rounds "$rounds" --seconds "$seconds" --warmup "$warmup" --only "$only" \
    ${write:+--document docs/reference/performance.md}
