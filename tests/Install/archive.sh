#!/usr/bin/env bash
# Runs the demo from an unpacked release archive while the machine's .NET is hidden, and uses it with kcat and curl.
# Runs under `unshare --map-root-user --mount --net --pid --fork --mount-proc`, which also ends the server:
# archive.sh DIRECTORY
set -euo pipefail
[ $$ = 1 ] || { echo "error: run this script under unshare; see its first lines" >&2; exit 2; }
cd "$1"
ip link set lo up
mount -t tmpfs tmpfs "$(dirname "$(realpath "$(command -v dotnet)")")"

env -i HOME="$PWD" ./platform dev --demo >log 2>&1 &
server=$!
trap 'cat log >&2' EXIT
wait_for() {
  until "$@"; do
    kill -0 "$server"
    [ $SECONDS -lt 300 ] || { echo "error: timed out waiting for: $*" >&2; exit 1; }
    sleep 0.2
  done
}
serves() { [[ $(curl -fsSL --noproxy '*' "http://127.0.0.1:$1") == *"$2"* ]]; }

wait_for grep -qs '^ready' log
echo "runtime: $(grep -om1 '/.*/libcoreclr.so' "/proc/$server/maps")"
echo hello | kcat -P -b 127.0.0.1:9092 -t greetings
echo "kcat: $(kcat -C -b 127.0.0.1:9092 -t greetings -e -q)"
wait_for serves 8081/subjects demo-orders-value
wait_for serves 8080/c/local/topics demo-orders
# A SQL aggregation writes this topic, so its records show that RocksDB's native library loads.
wait_for serves '8082/v3/topics/demo-revenue/records?offset=earliest&max_records=1' '"offset":0'
