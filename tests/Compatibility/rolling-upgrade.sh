#!/usr/bin/env bash
# Builds an earlier release and upgrades a three-node cluster from it to the Release build, under load and by the steps of docs/operations/upgrade.md.
#   tests/Compatibility/rolling-upgrade.sh COMMIT_OR_BINARY
# Runs once with a static quorum and once with a dynamic one. Needs python3-confluent-kafka.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
old=${1:?name a commit or the binary of an earlier release}
if [ ! -x "$old" ]; then
  git -C "$root" cat-file -e "$old^{commit}" 2>/dev/null || { echo "error: $old is neither a commit nor a binary" >&2; exit 2; }
  published=$root/artifacts/publish/$(git -C "$root" rev-parse --short=7 "$old^{commit}")
  "$root/tests/publish-commit.sh" "$old" "$published"
  old=$published/platform
fi
for quorum in static dynamic; do
  /usr/bin/python3 -u "$root/tests/Compatibility/clients/python/rolling_upgrade.py" "$old" "$root/artifacts/bin/Platform/release/platform" $quorum
done
