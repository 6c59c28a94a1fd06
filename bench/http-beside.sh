#!/bin/bash
# Runs http.sh for this checkout and for a published build, and prints the median of each rate with their ratio.
# Both builds run at the same time, because the speed of a shared machine changes by half within seconds. Each therefore gets half of the CPU time.
#   bench/http-beside.sh --beside DIRECTORY [--rounds 4] [--seconds 3] [--data-dir DIR] [--runs "single avro ..."]
# PUBLISHED names a directory with a build of this checkout.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh beside= rounds=4 seconds=3 data-dir= runs="single stream batch v2 avro lookups known" -- "$@"
[ -n "$beside" ] || { echo "--beside must name the directory of a published build" >&2; exit 2; }
published=${PUBLISHED:-$published}
[ -n "${PUBLISHED:-}" ] || publish_broker
dotnet build bench/http -c Release -v q --nologo

# measure NAME DIRECTORY RUN
measure() { PUBLISHED=$2 bench/http.sh --seconds "$seconds" --data-dir "$data_dir" --runs "$3" | sed "s/^/$1 /" >>"$work/rows"; }

for _ in $(seq "$rounds"); do
    for run in $runs; do
        measure other "$beside" "$run" &
        measure this "$published" "$run"
        wait $!
    done
done

python3 - "$work/rows" <<'PYTHON'
import collections, re, statistics, sys
rates = collections.defaultdict(lambda: {"other": [], "this": []})
for row in open(sys.argv[1]):
    build, name, figure = (cell.strip() for cell in row.split("|")[:3])
    if rate := re.fullmatch(r"(\d+) ?(\w*/s)", figure):
        number, unit = rate.groups()
        rates[name, unit][build].append(float(number))
print("| load | unit | other build | this build | ratio | range |\n|---|---|---:|---:|---:|---:|")
for (name, unit), builds in rates.items():
    ratios = [this / other for this, other in zip(builds["this"], builds["other"])]
    print(f"| {name} | {unit} | {statistics.median(builds['other']):.0f} | {statistics.median(builds['this']):.0f} "
          f"| {statistics.median(ratios):.2f} | {min(ratios):.2f} to {max(ratios):.2f} |")
PYTHON
