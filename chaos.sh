#!/usr/bin/env bash
# Breaks a cluster of real processes on purpose, and checks that nothing acknowledged is lost.
# ./chaos.sh [scenario[,scenario]|all|help] [minutes in all] [--secured] [--report FILE] [--seed N]
# ./chaos.sh pipeline-restore [--runs N] [--seed N]
# As root everything runs in namespaces of its own: a network to break, mounts and processes that end with the run.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Campaigns belong to the long tier, which may start other programs than the SDK.
export TEST_TIERS=long
configuration=${CHAOS_CONFIGURATION:-Release}
[ -n "${CHAOS_NO_BUILD:-}" ] || dotnet build tests/Chaos -c "$configuration" --nologo -v q
program=artifacts/bin/Chaos/${configuration,,}/Platform.Chaos.dll
# The pipeline campaign starts with an upgrade. Its first release is built here, because a namespace has no network.
if [ "${1:-}" = pipeline ] && [ -z "${CHAOS_PREVIOUS:-}" ]; then
  release=4902c4f
  export CHAOS_PREVIOUS=$PWD/artifacts/publish/$release/platform
  if [ ! -x "$CHAOS_PREVIOUS" ]; then
    source=$(mktemp -d)
    git archive $release | tar -x -C "$source"
    dotnet publish "$source/src/Platform" -c Release --use-current-runtime -o "${CHAOS_PREVIOUS%/*}" -v q
    rm -rf "$source"
  fi
fi
if ! unshare --net --mount --pid --fork --mount-proc true 2>/dev/null; then
  echo "no namespaces here: faults of the network and of mounted disks are skipped" >&2
  exec dotnet "$program" "$@"
fi
exec unshare --net --mount --pid --fork --kill-child --mount-proc -- sh -c '
  mount -t tmpfs tmpfs /run && ip link set lo up && CHAOS_NAMESPACE=1 exec dotnet "$@"' chaos "$program" "$@"
