#!/usr/bin/env bash
# tests/publish-commit.sh COMMIT DIRECTORY: publishes an earlier commit with the installed SDK, unless it is there.
# The result includes its runtime, because a release can target a version of .NET that is not installed.
set -euo pipefail
[ $# = 2 ] || { echo "usage: tests/publish-commit.sh COMMIT DIRECTORY" >&2; exit 2; }
output=$(realpath -m "$2")
[ ! -x "$output/platform" ] || exit 0
source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT
git -C "$(dirname "$0")/.." archive "$1" | tar -x -C "$source"
cd "$source"
rm global.json
# Releases up to 0.3 look for Blazor's script under the SDK's version instead of their runtime's.
if grep -q net10.0 Directory.Build.props; then
  version=$(dotnet msbuild src/Dashboard -getItem:KnownAspNetCorePack | grep -o -m 1 '"10\.0\.[0-9]*"' | tr -d '"')
  sed -i "s/\$(BundledNETCoreAppPackageVersion)/$version/" src/Dashboard/Dashboard.csproj
fi
# A build server would keep its memory during a benchmark.
dotnet publish src/Platform -c Release --use-current-runtime --self-contained --disable-build-servers -v q -o published
mkdir -p "$(dirname "$output")"
rm -rf "$output.partial"
mv published "$output.partial"
mv -T "$output.partial" "$output"
