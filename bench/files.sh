#!/bin/bash
# Measures the peak resident memory of `platform produce` and `platform consume` for a large file in each format.
#   bench/files.sh [--megabytes 2048] [--limit-mb 200] [--partitions 12] [--data-dir DIR]
# Exits with 1 if a command exceeds the limit or loses records. It needs about four times the size on disk.
# PUBLISHED names a folder with a platform that was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh megabytes=2048 limit-mb=200 partitions=12 data-dir= -- "$@"
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
start_broker files log.segment.delete.delay.ms=0
status=0

# measure NAME ARGUMENT...: runs a command and prints its row.
measure() {
    python3 - "$1" "$limit_mb" "$published/platform" "${@:2}" -b "$broker" <<'PYTHON' || status=1
import resource, subprocess, sys
subprocess.run(sys.argv[3:], check=True, stdout=subprocess.DEVNULL)
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
megabytes = usage.ru_maxrss * 1024 / 1e6
print(f"| {sys.argv[1]} | {megabytes:.0f} | {usage.ru_utime + usage.ru_stime:.1f} |")
sys.exit(megabytes >= int(sys.argv[2]))
PYTHON
}

# load FORMAT FILE OPTION...: sends a file to a new topic.
load() {
    "$published/platform" topics create "$1" -p "$partitions" -r 1 -b "$broker" >/dev/null
    measure "produce --input-format $1" produce "$1" --input-format "$1" --file "${@:2}"
}

# save TOPIC FILE OPTION...: writes a topic to a file, counts the records and deletes the topic.
save() {
    measure "consume --to-end ${*:3}" consume "$1" --to-end --output "${@:2}"
    [ "$(wc -l <"$2")" = "$records" ] || { echo "$2 does not have $records lines" >&2; status=1; }
    "$published/platform" topics delete "$1" --permanent -b "$broker" >/dev/null
}

row_bytes=512
records=$((megabytes * 1048576 / row_bytes))
text=$(head -c $((row_bytes - 18)) /dev/zero | tr '\0' x)
{ echo id,total,text; seq -f "%010.0f,12.50,$text" "$records"; } >"$work/input.csv"

printf '| %s MiB, %s records | peak resident MB | CPU time in s |\n|---|---:|---:|\n' "$megabytes" "$records"
load lines "$work/input.csv" --from-line 2 -K ,
save lines "$work/output.jsonl" --json
load json "$work/output.jsonl"
rm "$work/output.jsonl"
save json "$work/output.txt"
rm "$work/output.txt"
load csv "$work/input.csv" --key-column id
save csv "$work/output.txt" -K ,
exit $status
