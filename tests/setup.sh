#!/usr/bin/env bash
# Installs the programs that ./test.sh needs, on Debian. Lists what is missing first, and asks before it uses sudo.
#   tests/setup.sh [--all | --long] [--yes | --list]
#   --all, --long   also the programs for that option of ./test.sh
#   --yes           do not ask
#   --list          install nothing
# No service is started or enabled: the tests start their own servers, on loopback.
set -euo pipefail
cd "$(dirname "$0")/.."

fail() { echo "error: $1" >&2; exit "${2:-1}"; }

extended='' action=ask
for option in "$@"; do
  case $option in
    --all | --long) extended=1 ;;
    --yes | --list) action=$option ;;
    -h | --help) sed -n '2,/^set /s/^# //p' tests/setup.sh; exit ;;
    *) fail "unknown option $option; usage: tests/setup.sh [--all | --long] [--yes | --list]" 2 ;;
  esac
done
command -v dpkg-query >/dev/null || fail "this script needs Debian. On other systems, run 'dotnet test'."

packages=(kcat python3-confluent-kafka python3-kafka python3-snappy python3-lz4 python3-yaml python3-protobuf python3-avro
  python3-jsonschema python3-requests python3-swift chromium-headless-shell prometheus docker-compose buildah socat
  iproute2 curl libzstd1 nginx postgresql mariadb-server tmux nftables gcc libc6-dev e2fsprogs krb5-kdc
  krb5-admin-server libsasl2-modules-gssapi-mit python3-gssapi)
clients=(node encryption ksqldb)
declare -A environments=()
[ -z "${KAFKA_HOME:-}" ] || command -v javac >/dev/null || packages+=(default-jdk-headless)
if [ -n "$extended" ]; then
  clients+=(generated)
  [ -n "${TEST_OPENSEARCH:-}" ] || environments[opensearch]='opensearch=3'
  [ -n "${TEST_MYSQL:-}" ] || environments[mysql]='mysql-server=9'
  [ -n "${TEST_POSTGRESQL:-}" ] || environments[postgresql]='postgresql>=18'
  [ -n "${TEST_KUBERNETES:-}" ] \
    || environments[kubernetes]='kubernetes-helm=4 kubernetes-server=1.34 kubernetes-client=1.34 etcd'
fi
# tests/Testing/Processes/Tools.cs looks for the conda environments here.
cache=$([ "$(id -u)" = 0 ] && echo /var/cache || echo "$HOME/.cache")/platform-tests

missing_packages=() missing_clients=() missing_environments=()
for package in "${packages[@]}"; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing_packages+=("$package")
done
for client in "${clients[@]/#/tests/Compatibility/clients/}"; do
  [ "$client/node_modules/.package-lock.json" -nt "$client/package-lock.json" ] || missing_clients+=("$client")
done
for name in "${!environments[@]}"; do
  [ "$(cat "$cache/$name/installed" 2>/dev/null)" = "${environments[$name]}" ] || missing_environments+=("$name")
done

[ ${#missing_packages[@]} = 0 ] || echo "To install with apt-get: ${missing_packages[*]}"
[ ${#missing_clients[@]} = 0 ] || echo "To install with npm, in: ${missing_clients[*]}"
for name in "${missing_environments[@]}"; do
  echo "To install from conda-forge, in $cache/$name: ${environments[$name]}"
done
[ "$action" != --list ] || exit 0

if [ ${#missing_packages[@]} -gt 0 ] && [ "$(id -u)" = 0 ]; then
  tests/install-packages.sh "${missing_packages[@]}"
elif [ ${#missing_packages[@]} -gt 0 ]; then
  answer=y
  [ "$action" = --yes ] || read -r -p "Run apt-get with sudo? [y/N] " answer || answer=n
  [[ $answer = [yY]* ]] || fail "nothing was installed. To allow sudo without a prompt, run tests/setup.sh --yes."
  sudo tests/install-packages.sh "${missing_packages[@]}"
fi
node_version=$(node --version 2>/dev/null | grep -o '[0-9]*' | head -1) || true
[ "${node_version:-0}" -ge 26 ] || fail "the test clients need Node.js 26 or later. Install it from https://nodejs.org."
for client in "${missing_clients[@]}"; do
  (cd "$client" && npm ci --prefer-offline --no-audit --no-fund --loglevel=error)
done
for name in "${missing_environments[@]}"; do
  command -v micromamba >/dev/null || fail "install micromamba, or set TEST_${name^^} to a conda environment with these packages."
  read -r -a specs <<<"${environments[$name]}"
  rm -rf "${cache:?}/$name"
  micromamba create -y -q -p "$cache/$name" -c conda-forge --override-channels "${specs[@]}" >/dev/null
  echo "${environments[$name]}" >"$cache/$name/installed"
done
