#!/bin/bash
# Runs five SQL jobs in turns with the same jobs in Kafka Streams, compares their checksums, and prints a Markdown table.
#   bench/streams.sh --peer SCRIPT [--only jobs,queries,keys,kills] [--bids 2000000] [--kills 50] [--data-dir DIR]
# "SCRIPT BOOTSTRAP generate|run|check ..." writes the input, runs a job in Kafka Streams, and checks a topic with results.
# "kills" runs a join and a windowed count exactly once on three servers while they are killed in turn. It is not in the default list.
# PUBLISHED names a folder with a platform that was built before. It needs Debian's python3-confluent-kafka, which ./test.sh installs.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh peer= only=jobs,queries,keys bids=2000000 kills=50 data-dir= -- "$@"
[ -n "$peer" ] || { echo "specify --peer SCRIPT" >&2; exit 2; }
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
start_broker streams group.initial.rebalance.delay.ms=0 group.streams.initial.rebalance.delay.ms=0 log.retention.ms=-1
PYTHONPATH=bench/connect /usr/bin/python3 -B bench/streams/main.py --platform "$published/platform" --broker "$broker" --work "$work" --only "$only" \
    --peer "$peer" --bids "$bids" --kills "$kills"
