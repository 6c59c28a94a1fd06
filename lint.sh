#!/usr/bin/env bash
# Builds with the analyzers, then fails on each line that `dotnet format Platform.sln` would change.
set -euo pipefail
cd "$(dirname "$0")"
# The compilers end before profile-guided compilation pays off.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0
# The configuration that test.sh builds: without the built generator no message class is found.
export Configuration=Release Analyze=true
dotnet build Platform.sln --nologo -v q
# The build has run the analyzers, with warnings as errors, so the third pass of `dotnet format` would only repeat them.
# Each of the other two uses one core, so they run side by side.
dotnet format whitespace Platform.sln --verify-no-changes --no-restore &
whitespace=$!
dotnet format style Platform.sln --verify-no-changes --no-restore
wait "$whitespace"
