#!/bin/bash
# Measures Kafka Connect next to other programs that do the same work, and prints a Markdown table.
#   bench/connect.sh [--only worker,postgres,s3,idle,snapshot,failover,dev] [--rows 1000000] [--snapshot-rows 10000000]
#                    [--java-worker SCRIPT] [--beside DIRECTORY] [--data-dir DIR]
# "SCRIPT BOOTSTRAP PORT DIRECTORY" starts Apache Kafka's worker with the Java twins of tests/ConnectPlugins. DIRECTORY has a published
# release, with which `platform dev` is compared. PUBLISHED names a folder with a platform that was built before.
# It needs Debian's postgresql, python3-swift and python3-confluent-kafka, which ./test.sh installs.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh only=worker,postgres,s3,idle,snapshot,failover,dev rows=1000000 snapshot-rows=10000000 java-worker= beside= data-dir= -- "$@"
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
mkdir -p "$work/plugins/oracle"
dotnet build tests/ConnectPlugins -c Release -v q --nologo >/dev/null
cp artifacts/bin/ConnectPlugins/release/Platform.ConnectPlugins.{dll,deps.json} "$work/plugins/oracle"
# PostgreSQL runs as another user.
chmod 755 "$work"
start_broker connect group.initial.rebalance.delay.ms=0
/usr/bin/python3 -B bench/connect/main.py --platform "$published/platform" --broker "$broker" --work "$work" --only "$only" --rows "$rows" \
    --snapshot-rows "$snapshot_rows" --java-worker "$java_worker" --beside "$beside"
