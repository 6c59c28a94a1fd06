#!/usr/bin/env bash
# Builds with the analyzers and code style rules, and checks the formatting. `dotnet format` fixes most findings.
# tests/Architecture checks the remaining rules.
set -euo pipefail
cd "$(dirname "$0")"
source tests/build-environment.sh
# As a folder, the check needs no project and can run during the restore.
dotnet format whitespace --folder --verify-no-changes --exclude artifacts/ &
whitespace=$!
build -p:Analyze=true
wait "$whitespace"
