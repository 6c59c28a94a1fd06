#!/usr/bin/env bash
# Breaks a cluster of real processes on purpose, and checks that nothing acknowledged is lost.
# ./chaos.sh [scenario[,scenario]|all|help] [minutes in all] [--secured] [--report FILE] [--seed N]
# ./chaos.sh pipeline [minutes] [--graceful]
# ./chaos.sh pipeline-restore [--runs N] [--seed N]
# ./chaos.sh drill [alone | INCIDENT[,INCIDENT]...] and ./chaos.sh healthy [minutes] test the dashboard's diagnosis.
# ./chaos.sh link [KILLS [SEED]] tests a cluster link from Apache Kafka.
# ./chaos.sh year [MINUTES] operates a production cluster by its guide.
# ./chaos.sh sites [ROUNDS [SEED]] [--steps STEP[,STEP]...] moves, fails over and restores a site with all its services.
# As root everything runs in namespaces of its own: a network to break, mounts and processes that end with the run.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Campaigns belong to the long tier, which may start other programs than the SDK.
export TEST_TIERS=long
export PLATFORM_CHECK_INVARIANTS=1
configuration=${CHAOS_CONFIGURATION:-Release}
build() { [ -n "${CHAOS_NO_BUILD:-}" ] || dotnet build "$1" -c "$configuration" --nologo -v q; }
if [[ ${1:-} =~ ^(drill|healthy|link|year|sites)$ ]]; then
  [ -n "${TEST_PUBLISHED:-}" ] || build src/Platform
  # The sites campaign shares the guide runner and the clients of the year campaign.
  export PYTHONPATH=$PWD/bench:$PWD/tests/Chaos/year
  binary=${TEST_PUBLISHED:-artifacts/bin/Platform/${configuration,,}}
  program=(/usr/bin/python3 -B -u "$PWD/tests/Chaos/${1/healthy/drill}/main.py" "$binary")
else
  build tests/Chaos
  program=(dotnet "artifacts/bin/Chaos/${configuration,,}/Platform.Chaos.dll")
fi
# The pipeline campaign starts with an upgrade. Its first release is built here, because a namespace has no network.
if [ "${1:-}" = pipeline ] && [[ $* != *--graceful* ]] && [ -z "${CHAOS_PREVIOUS:-}" ]; then
  release=4902c4f
  export CHAOS_PREVIOUS=$PWD/artifacts/publish/$release/platform
  tests/publish-commit.sh $release "${CHAOS_PREVIOUS%/*}"
fi
if ! unshare --net --mount --pid --fork --mount-proc true 2>/dev/null; then
  echo "no namespaces here: faults of the network and of mounted disks are skipped" >&2
  exec "${program[@]}" "$@"
fi
exec unshare --net --mount --pid --fork --kill-child --mount-proc -- sh -c '
  mount -t tmpfs tmpfs /run && ip link set lo up && CHAOS_NAMESPACE=1 exec "$@"' chaos "${program[@]}" "$@"
