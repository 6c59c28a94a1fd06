#!/bin/bash
# At each size, measures `platform backup` next to cp and to a producer, its peak resident memory, and undelete next to that of 10 MB.
#   bench/backup.sh [--megabytes "1000 10000"] [--partitions 4] [--data-dir DIR]
# Exits with 1 if a row misses its requirement. It needs about 2.5 times the largest size on disk.
# PUBLISHED names a folder with a platform that was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh "megabytes=1000 10000" partitions=4 data-dir= -- "$@"
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
dotnet build bench/load -c Release -v q --nologo
load=artifacts/bin/Load/release/Platform.Load
status=0

# timed COMMAND...: sets seconds and resident_mb. Earlier writes are flushed first, so that the command does not pay for them.
timed() {
    local measured
    sync
    measured=$(python3 - "$@" <<'PYTHON'
import resource, subprocess, sys, time
started = time.monotonic()
subprocess.run(sys.argv[1:], check=True, stdout=subprocess.DEVNULL)
print(time.monotonic() - started, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024 / 1e6)
PYTHON
    )
    read -r seconds resident_mb <<<"$measured"
}

calculate() { awk "BEGIN { printf \"%.${2:-2}f\", $1 }"; }

# row NAME VALUE COMPARISON REQUIRED [DETAIL]: prints a row, and notes a missed requirement.
row() {
    echo "| $1 | $2 | $3 $4 | ${5:-} |"
    awk "BEGIN { exit !($2 $3 $4) }" || status=1
}

# discard_broker NAME: stops the broker that was started last, and frees its disk space.
discard_broker() {
    kill "$broker_pid"
    wait "$broker_pid" || true
    rm -rf "${work:?}/$1"
}

# produce_rate SECONDS: the MB/s of the load generator with acks=all, on a new broker.
produce_rate() {
    start_broker produce
    sync
    rate=$("$load" produce --server "$broker" --partitions "$partitions" --acks -1 --warmup 1 --seconds "$1" | grep -oP '[0-9]+(?= MB/s)')
    discard_broker produce
}

start_source() {
    start_broker source log.retention.ms=-1
    "$load" fetch --server "$broker" --partitions "$partitions" --preload-mb "$1" --warmup 0 --seconds 1 >/dev/null
}

# Sets seconds to the median of five undeletes, each until the leaders report their offsets.
time_undelete() {
    local times=()
    for _ in 1 2 3 4 5; do
        "$published/platform" topics delete bench -b "$broker" >/dev/null
        timed bash -c '"$1" topics undelete bench -b "$2" && "$1" topics describe bench -b "$2"' - "$published/platform" "$broker"
        times+=("$seconds")
    done
    seconds=$(printf '%s\n' "${times[@]}" | sort -g | sed -n 3p)
}

measure_undelete() {
    time_undelete
    row "undelete of $1 MB, next to 10 MB" "$(calculate "$seconds / $small_undelete_seconds")" '<=' 3 \
        "$(calculate "$seconds") and $(calculate "$small_undelete_seconds") s"
}

measure_backup() {
    mkdir "$work/copy"
    timed bash -c 'cp --reflink=never -r "$1"/bench-* "$2" && sync -f "$2"' - "$work/source" "$work/copy"
    local copy_seconds=$seconds
    rm -rf "$work/copy"
    timed "$published/platform" backup create "$work/backup" -b "$broker"
    row "backup of $1 MB, next to cp and sync" "$(calculate "$copy_seconds / $seconds")" '>=' 0.3 \
        "$(calculate "$1 / $seconds" 0) and $(calculate "$1 / $copy_seconds" 0) MB/s"
    row "memory of the backup of $1 MB, in MB" "$(calculate "$resident_mb" 0)" '<=' 300
}

# The load generator sends the batches that are in the backup. A short run finds the time in which it sends about as many of them.
measure_restore() {
    produce_rate 1
    produce_rate "$(calculate "1 + int($1 / $rate)" 0)"
    start_broker target log.retention.ms=-1
    timed "$published/platform" backup restore "$work/backup" -b "$broker"
    row "restore of $1 MB, next to producing" "$(calculate "$1 / $seconds / $rate")" '>=' 0.5 "$(calculate "$1 / $seconds" 0) and $rate MB/s"
    row "memory of the restore of $1 MB, in MB" "$(calculate "$resident_mb" 0)" '<=' 300
    discard_broker target
    rm -rf "$work/backup"
}

start_source 10
time_undelete
small_undelete_seconds=$seconds
discard_broker source

printf '| | measured | required | |\n|---|---:|---:|---|\n'
for size in $megabytes; do
    start_source "$size"
    measure_backup "$size"
    measure_undelete "$size"
    discard_broker source
    measure_restore "$size"
done
exit $status
