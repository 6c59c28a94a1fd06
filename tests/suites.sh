# shellcheck shell=bash
# The steps that test.sh and .ci/run share. Both source this file in the root of the repository.
source tests/build-environment.sh
results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

fail() { echo "$1" >&2; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

# The slow suites start the product hundreds of times. A published build is precompiled, so it starts faster.
publish() {
  export TEST_PUBLISHED=$PWD/artifacts/publish/tests
  local runtime project assembly published
  runtime=$(dotnet msbuild src/Platform -getProperty:NETCoreSdkPortableRuntimeIdentifier)
  dotnet publish src/Platform -r "$runtime" -o "$TEST_PUBLISHED" -v q || fail "publishing failed"
  # The test projects load the precompiled assemblies too. The next build replaces these copies.
  for project in tests/*/; do
    for assembly in "artifacts/bin/$(basename "$project")"/release/{platform,Platform.*,MudBlazor}.dll; do
      published=$TEST_PUBLISHED/${assembly##*/}
      [ ! -f "$assembly" ] || [ ! -f "$published" ] || cp --remove-destination "$published" "$assembly"
    done
  done
}

# run NAME TIERS COMMAND...: runs a `dotnet test` command. Prints its output at the end, so that two runs do not mix.
run() {
  local output=$results/$1.txt TIMEFORMAT="$1: %0R s elapsed, %0U s user, %0S s system" settings=()
  # A long test runs a cluster or a build. Several of them in each project would make each other time out.
  [ "$2" != long ] || settings=(-- xUnit.ParallelizeTestCollections=false)
  # A test that hangs fails by name instead of blocking the run.
  { time TEST_TIERS=$2 "${@:3}" --no-build --blame-hang-timeout "${hang_timeout:-10m}" --blame-hang-dump-type none \
      --logger trx --results-directory "$results/$1" "${settings[@]}"; } >"$output" 2>&1 || touch "$output.failed"
  flock "$results" cat "$output"
}

# start_simulator TIERS: the simulator has no real timeouts, so it can use the CPU time that the others leave idle.
start_simulator() {
  hang_timeout=40m run Simulation "$1" nice -n 12 dotnet test tests/Simulation &
}

# run_projects TIERS: two projects at a time, beside the simulator. More only slow each other down. The longest start first.
run_projects() {
  local longest=(Compatibility Dashboard.Tests Platform.Tests Broker.Tests Connectors.Tests Connect.Tests Sql.Tests)
  [ "$1" != long ] || longest=(Chaos Compatibility Connect.Tests Install)
  export -f run
  export results hang_timeout
  { printf '%s\n' "${longest[@]}"; grep -l IsTestProject tests/*/*.csproj | cut -d / -f 2; } \
    | awk '!seen[$0]++ && $0 != "Simulation"' | xargs -P 2 -I '{}' bash -c "run {} $1 dotnet test tests/{}"
  wait
}

# Repeats some tests with the I/O code that Windows and macOS use.
run_portable() {
  local test=(dotnet test --environment PLATFORM_PORTABLE_IO=1) tiers=sdk,programs,slow name=FullyQualifiedName
  run PortableStorage $tiers "${test[@]}" tests/Storage.Tests
  run PortableCodecs $tiers "${test[@]}" tests/Protocol.Tests --filter "$name~Compression"
  run PortableNetwork $tiers "${test[@]}" tests/Broker.Tests --filter "$name~Tests.Network&$name!~SocketPollerTests"
  run PortableClients $tiers "${test[@]}" tests/Compatibility \
    --filter "$name~KcatTests|$name~RestartTests|$name~DevCommandTests"
}

count() {
  cat "$results"/*/*.trx | grep -o '<Counters [^>]*' | grep -o " $1=\"[0-9]*" | awk -F '"' '{ n += $2 } END { print n + 0 }'
}

# print_failure RUN: a run also fails without a failed test, if its host crashes or hangs, or a fixture's cleanup fails.
print_failure() {
  grep -A 14 '^  Failed ' "$1.txt" && return
  tail -v -n 30 "$1.txt"
  # Only the results file has the exception of a fixture.
  grep -hs '^\[xUnit.net' "$1"/*.trx | tail -n 30
}

# Prints "N passed, N failed, N skipped", and fails unless all runs have passed.
report() {
  # Each failure again, because a CI service may keep only the end of the output.
  local marker
  for marker in "$results"/*.failed; do
    [ ! -f "$marker" ] || print_failure "${marker%.txt.failed}"
  done | cut -c 1-400
  [ -z "${TEST_RESULTS:-}" ] || cp -rT "$results" "$TEST_RESULTS"
  local passed failed skipped
  passed=$(count passed)
  failed=$(count failed)
  skipped=$(($(count total) - passed - failed))
  # A test host that crashed leaves no counters.
  [ "$failed" -gt 0 ] || failed=$(find "$results" -name '*.failed' | wc -l)
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
}
