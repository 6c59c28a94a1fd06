#!/usr/bin/env bash
# Runs the tests with the programs that tests/setup.sh installs. CONTRIBUTING.md describes the tiers and variables.
#   ./test.sh          the tests of `dotnet test`, and those with real clients, a browser and databases
#   ./test.sh --all    also the slow suites, and the portable I/O code
#   ./test.sh --long   campaigns, fresh simulator seeds, Kubernetes rollouts, packaging, and the portable I/O code
# The last line is "N passed, N failed, N skipped".
set -uo pipefail
cd "$(dirname "$0")" || exit
source tests/suites.sh

case $* in
  "") tiers=sdk,programs ;;
  --all) tiers=sdk,programs,slow ;;
  --long) tiers=long simulation_tiers=all hang_timeout=40m ;;
  *) fail "usage: ./test.sh [--all | --long]" ;;
esac

tests/setup.sh "$@" || echo "warning: tests that need the missing programs are skipped" >&2
build || fail "the build failed"
[ $# = 0 ] || publish
start_simulator "${simulation_tiers:-$tiers}"
run_projects "$tiers"
[ $# = 0 ] || run_portable
report
