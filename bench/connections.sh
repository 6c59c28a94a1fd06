#!/bin/bash
# Measures what many connections cost those who work: the same number of small produce requests a second from a few connections, and from
# ten times as many beside thousands that are idle. Two brokers take turns. Writes a Markdown table of medians.
#   bench/connections.sh [--busy 1000] [--idle 9000] [--rate 5000] [--seconds 5] [--rounds 7] [--data-dir DIR]
# PUBLISHED names a folder with a platform that was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh busy=1000 idle=9000 rate=5000 seconds=5 rounds=7 data-dir= -- "$@"
[ -n "${PUBLISHED:-}" ] && published=$PUBLISHED || publish_broker
dotnet build bench/load -c Release -v q --nologo
load=artifacts/bin/Load/release/Platform.Load
start_broker few
few=$broker
start_broker many
many=$broker

python3 - "$many" "$idle" <<'PYTHON' >"$work/idle" & started+=("$!")
import signal, socket, sys
host, port = sys.argv[1].split(":")
held = [socket.create_connection((host, int(port))) for _ in range(int(sys.argv[2]))]
print("ready", flush=True)
signal.pause()
PYTHON
await "$work/idle" '^ready' >/dev/null

# measure SERVER CONNECTIONS: the client is compiled once, so that its compiler takes no processor meanwhile.
measure() {
    DOTNET_TieredCompilation=0 "$load" paced --server "$1" --connections "$2" --rate "$rate" --batch-bytes 200 --seconds "$seconds" --json
}

# row TITLE FILE: the first round only warms up.
row() {
    tail -n +2 "$2" | python3 -c '
import json, statistics, sys
rounds = [json.loads(line) for line in sys.stdin]
print("|", sys.argv[1], *(f"| {statistics.median(one[key] for one in rounds):.0f} µs" for key in ("P50Us", "P99Us")), "|")' "$1"
}

for _ in $(seq 0 "$rounds"); do
    measure "$few" $((busy / 10)) >>"$work/few.json"
    measure "$many" "$busy" >>"$work/many.json"
done
echo "| $rate requests a second from | p50 | p99 |"
echo "|--|--:|--:|"
row "$((busy / 10)) connections" "$work/few.json"
row "$busy connections, beside $idle that are idle" "$work/many.json"
