#!/usr/bin/env bash
# Replaces the nodes of a cluster of Apache Kafka by this platform's one by one under load, and back, with kills in between, and then
# compares every replica and every acknowledged record: docs/operations/replace-kafka.md.
#   KAFKA_HOME=/opt/kafka_2.13-4.4.0 tests/Compatibility/replace-kafka.sh [PLATFORM_COMMAND...]
# Needs Java 17 and python3-confluent-kafka. Without PLATFORM_COMMAND it takes the Release build.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
if [ -z "${KAFKA_HOME:-}" ] || ! ls "$KAFKA_HOME"/lib*/kafka-server-4*.jar >/dev/null 2>&1; then
  echo "KAFKA_HOME='${KAFKA_HOME:-}' is no folder of Apache Kafka 4.x (with its jars in libs); set it to one" >&2
  exit 2
fi
[ $# -gt 0 ] || set -- "$here/../../artifacts/bin/Platform/release/platform"
exec /usr/bin/python3 -u "$here/clients/python/replace_kafka.py" "$KAFKA_HOME" "$@"
