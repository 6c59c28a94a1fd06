#!/usr/bin/env bash
# Installs the client tools that the tests use, builds everything and runs the tests.
#   ./test.sh          every part of the product, end to end
#   ./test.sh --all    also the tests with the trait Suite=Slow, the installation tests, and the portable I/O code that Windows and macOS use
#   ./test.sh --long   only the campaigns with the trait Suite=Long, which take minutes each; run them before a release
# Set KAFKA_HOME to an Apache Kafka 4.x directory to include the tests that need its Java clients and tools.
# Set TEST_CONNECT_CONTRACT to a directory with recordings of Kafka Connect and Debezium to include the tests that compare with them.
# Set TEST_SQL_CONTRACT to a directory with ksqlDB's published cases to include them.
# --all installs OpenSearch from conda-forge if micromamba is there. Otherwise its tests are skipped, unless TEST_OPENSEARCH names such an environment.
# --all and --long install Helm and the Kubernetes control plane in the same way; TEST_KUBERNETES names an existing environment.
# The last line is "N passed, N failed, N skipped".
set -uo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DEBIAN_FRONTEND=noninteractive
# The compiler and the test hosts end before profile-guided compilation pays off, and their idle threads should not spin while others
# wait for a core. The product ships with the same two values (src/Platform/Platform.csproj); the second is hexadecimal.
export DOTNET_TieredPGO=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=A
# Tests start hundreds of short-lived processes. Recompiling a method after 1,000 calls (hexadecimal) instead of 30 saves a tenth of their CPU time.
export DOTNET_TC_CallCountThreshold=3E8

fail() { echo "$1" >&2; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

mode=$*
case $mode in
  "") filter='Suite!=Slow&Suite!=Long' ;;
  --all) filter='Suite!=Long' ;;
  --long) filter='Suite=Long' hang_timeout=40m ;;
  *) fail "usage: ./test.sh [--all | --long]" ;;
esac

# Debian packages: foreign Kafka clients, a browser, promtool, docker-compose, object storage, databases and a KDC, to check against the
# real thing.
packages=(kcat tmux nftables iproute2 python3-confluent-kafka python3-kafka python3-snappy python3-lz4 python3-yaml python3-protobuf python3-avro
  python3-jsonschema python3-requests python3-swift chromium-headless-shell prometheus docker-compose curl libzstd1 gcc libc6-dev e2fsprogs
  socat buildah nginx krb5-kdc krb5-admin-server libsasl2-modules-gssapi-mit python3-gssapi postgresql mariadb-server)
[ -z "${KAFKA_HOME:-}" ] || command -v javac >/dev/null || packages+=(default-jdk-headless)
missing=()
for package in "${packages[@]}"; do
  dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
done
if [ ${#missing[@]} -gt 0 ]; then
  as_root=$([ "$(id -u)" = 0 ] || echo sudo)
  echo "installing ${missing[*]}"
  # A policy that forbids starting services: only the programs are wanted.
  $as_root apt-get update -qq && $as_root apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null \
    || fail "cannot install ${missing[*]}"
fi

install_node_clients() {
  local clients=(node encryption ksqldb)
  [ "$mode" != --all ] || clients+=(generated)
  for client in "${clients[@]}"; do
    (cd "tests/Compatibility/clients/$client" && npm ci --no-audit --no-fund --loglevel=error) || return
  done
}
install_node_clients &
npm=$!

results=$(mktemp -d)
programs=$(mktemp -d)
trap 'rm -rf "$results" "$programs"' EXIT
# OpenSearch runs as another user, who must be able to read it.
chmod 755 "$programs"
if [ "$mode" = --all ] && [ -z "${TEST_OPENSEARCH:-}" ] && command -v micromamba >/dev/null; then
  micromamba create -y -q -p "$programs/opensearch" -c conda-forge --override-channels 'opensearch=3' >/dev/null &
  opensearch=$!
fi
if [ -n "$mode" ] && [ -z "${TEST_KUBERNETES:-}" ] && command -v micromamba >/dev/null; then
  export TEST_KUBERNETES=$programs/kubernetes
  # After OpenSearch, because both write to one package cache.
  { [ -z "${opensearch:-}" ] || tail --pid="$opensearch" -f /dev/null
    micromamba create -y -q -p "$TEST_KUBERNETES" -c conda-forge --override-channels 'kubernetes-helm=4' 'kubernetes-server=1.34' \
      'kubernetes-client=1.34' etcd >/dev/null; } &
  kubernetes=$!
fi
dotnet build Platform.sln -c Release --nologo -v q || fail "the build failed"
# The slow suites start the product hundreds of times. A published build is compiled ahead of time, so each start needs less JIT compilation.
if [ -n "$mode" ]; then
  export TEST_PUBLISHED=$PWD/artifacts/publish/tests
  runtime=$(dotnet msbuild src/Platform -getProperty:NETCoreSdkPortableRuntimeIdentifier)
  dotnet publish src/Platform -c Release -r "$runtime" -o "$TEST_PUBLISHED" --nologo -v q || fail "publishing failed"
fi
wait "$npm" || fail "npm ci failed"
[ -z "${kubernetes:-}" ] || wait "$kubernetes" || fail "cannot install Helm and Kubernetes from conda-forge"
if [ -n "${opensearch:-}" ] && wait "$opensearch"; then
  export TEST_OPENSEARCH=$programs/opensearch
fi

# Debian's krb5.conf names KDCs in the internet, which no test may ask. Those that need one bring their own.
printf '[libdefaults]\ndns_lookup_kdc = false\ndns_lookup_realm = false\n' >"$results/krb5.conf"
export KRB5_CONFIG=$results/krb5.conf

# run NAME PROJECT FILTER [OPTION...]: prints a project's output when it has finished, so that two projects do not interleave.
run() {
  local output=$results/$1.txt
  # A test that hangs fails, by name, instead of holding up all others.
  nice -n "${niceness:-0}" dotnet test "$2" ${3:+--filter "$3"} "${@:4}" -c Release --no-build --nologo --blame-hang --blame-hang-timeout "${hang_timeout:-10m}" \
    --blame-hang-dump-type none --logger "trx;LogFileName=$1.trx" --results-directory "$results/$1" >"$output" 2>&1 || touch "$output.failed"
  flock "$results" cat "$output"
}
export -f run
export results filter hang_timeout

run_portable() {
  local portable=(--environment PLATFORM_PORTABLE_IO=1)
  run PortableStorage tests/Storage.Tests '' "${portable[@]}"
  run PortableCodecs tests/Protocol.Tests 'FullyQualifiedName~Compression' "${portable[@]}"
  run PortableNetwork tests/Broker.Tests 'FullyQualifiedName~Tests.Network' "${portable[@]}"
  run PortableClients tests/Compatibility 'FullyQualifiedName~KcatTests|FullyQualifiedName~RestartTests|FullyQualifiedName~DevCommandTests' "${portable[@]}"
}

# The installation tests build the product. They do so at the lowest priority, in the CPU time that the other tests leave idle.
install=tests/Install/Install.csproj
[ -z "$mode" ] || hang_timeout=60m run Install "$install" "$filter" &
# The simulator needs only CPU time and has no real timeouts, so it also runs at a low priority.
simulation=tests/Simulation/Simulation.csproj
niceness=12 hang_timeout=40m run Simulation "$simulation" "$filter" &
# With their slow tests, these two each keep both cores busy. Next to another project, their brokers and browsers would time out.
alone=()
[ -z "$mode" ] || alone=(tests/{Compatibility,Dashboard.Tests}/*.csproj)
for project in "${alone[@]}"; do
  run "$(basename "$project")" "$project" "$filter"
done
# Two projects at a time, because the longest mostly wait for brokers and browsers. Those start first.
export -f run_portable
{ printf '%s\n' tests/{Compatibility,Dashboard.Tests,Broker.Tests,Api.Tests,Confluent,Connect.Tests,Streams.Tests,Sql.Tests,Connectors.Tests}/*.csproj
  printf '%s\n' tests/{Platform.Tests,Chaos}/*.csproj
  [ "$mode" != --all ] || echo portable
  grep -l IsTestProject tests/*/*.csproj; } | awk '!seen[$0]++' | grep -vxFf <(printf '%s\n' "${alone[@]}" "$install" "$simulation") \
  | xargs -P 2 -I '{}' bash -c 'if [ {} = portable ]; then run_portable; else run "$(basename {})" {} "$filter"; fi'
wait
failed_projects=$(find "$results" -name '*.failed' | wc -l)

# Each failure again, because a CI service may keep only the end of the output.
grep -h -A 14 '^  Failed ' "$results"/*.txt | cut -c 1-400

# TEST_RESULTS names a directory that keeps the reports, with the duration of each test.
[ -z "${TEST_RESULTS:-}" ] || { mkdir -p "$TEST_RESULTS" && cp "$results"/*/*.trx "$TEST_RESULTS"; }

count() { cat "$results"/*/*.trx | grep -o '<Counters [^>]*' | grep -o " $1=\"[0-9]*\"" | grep -o '[0-9]*' | awk '{ n += $1 } END { print n + 0 }'; }
passed=$(count passed)
failed=$(count failed)
skipped=$(($(count total) - passed - failed))
# A test host that crashed leaves no counters behind.
[ "$failed" -eq 0 ] && [ "$failed_projects" -gt 0 ] && failed=$failed_projects
echo "$passed passed, $failed failed, $skipped skipped"
[ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
