#!/usr/bin/env bash
# Builds the files of a release from a clean checkout of the current commit. It uploads nothing.
#
#   release.sh VERSION [--targets LIST] [--output DIR]
#
# VERSION  the Version in Directory.Build.props, or its tag: 1.2.3 or v1.2.3
# LIST     comma-separated targets, such as linux-x64,osx-arm64. Default: linux, osx and win, each -x64 and -arm64
# DIR      a new or empty directory. Default: artifacts/release
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0
umask 022
repository=$(cd "$(dirname "$0")/.." && pwd)
all_targets=({linux,osx,win}-{x64,arm64})

fail() { echo "error: $1" >&2; exit "${2:-1}"; }
usage() { fail "$1; use: release.sh VERSION [--targets LIST] [--output DIR]" 2; }
need() { command -v "$1" >/dev/null || fail "$1 is needed for $2, but was not found on PATH"; }

parse_arguments() {
  version='' output=$repository/artifacts/release targets=("${all_targets[@]}")
  while [ $# -gt 0 ]; do
    case $1 in
      --targets) [ -n "${2:-}" ] || usage "--targets needs a list"; IFS=, read -ra targets <<<"$2"; shift ;;
      --output) [ -n "${2:-}" ] || usage "--output needs a directory"; output=$2; shift ;;
      -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; exit ;;
      -*) usage "unknown option $1" ;;
      *) [ -z "$version" ] || usage "only one VERSION is allowed, but '$1' follows it"; version=${1#v} ;;
    esac
    shift
  done
  [ -n "$version" ] || usage "VERSION is missing"
  [[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || usage "'$version' is not a version such as 1.2.3"
  for target in "${targets[@]}"; do
    [[ $target != *' '* && " ${all_targets[*]} " == *" $target "* ]] \
      || fail "unknown target '$target'; the targets are ${all_targets[*]}" 2
  done
}

check_prerequisites() {
  local declared
  need git "the checkout"
  declared=$(git -C "$repository" show HEAD:Directory.Build.props | sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p')
  [ "$version" = "$declared" ] \
    || fail "the current commit has version $declared, not $version; change Directory.Build.props and commit it"
  [ -z "$(ls -A "$output" 2>/dev/null)" ] || fail "$output is not empty; remove it, or use another --output"
  need dotnet "the build"
  need helm "the chart"
  [[ ${targets[*]} != *linux-* ]] || need dpkg-deb "the Debian packages"
  [[ ${targets[*]} != *win-* ]] || need zip "the Windows archives"
  [ -z "$(git -C "$repository" status --porcelain)" ] || echo "warning: the release omits uncommitted changes" >&2
}

build() {
  CustomAfterMicrosoftCommonTargets=$PWD/deploy/notices/Notices.targets \
    dotnet "$@" -c Release -v q -p:ContinuousIntegrationBuild=true
}

pack_target() {
  local target=$1 name=platform-$version-$1
  echo "publishing $target"
  # The libraries are the same for all targets, and `dotnet pack` has compiled them.
  build publish src/Platform -r "$target" --self-contained -o "$work/$name" -p:BuildProjectReferences=false
  # NuGet extracts every file as executable for its owner only.
  chmod -R u=rwX,go=rX "$work/$name"
  case $target in
    win-*) (cd "$work" && zip -qr "$output/$name.zip" "$name") ;;
    *) tar -czf "$output/$name.tar.gz" --owner=0 --group=0 --sort=name -C "$work" "$name" ;;
  esac
  case $target in
    linux-x64) deploy/deb.sh "$output" amd64 "$work/$name" ;;
    linux-arm64) deploy/deb.sh "$output" arm64 "$work/$name" ;;
  esac
}

parse_arguments "$@"
check_prerequisites
mkdir -p "$output"
output=$(cd "$output" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git init -q "$work/source"
cd "$work/source"
git fetch -q --depth 1 "$repository" HEAD
git checkout -q FETCH_HEAD

helm package deploy/helm/platform --version "$version" --app-version "$version" --destination "$output"
docs/site.sh
tar -czf "$output/platform-$version-manual.tar.gz" --owner=0 --group=0 --sort=name -C artifacts manual
echo "packing the NuGet packages"
build pack Platform.sln -o "$output"
for target in "${targets[@]}"; do
  pack_target "$target"
done
# The checksums are written last, so only a complete release has them.
cd "$output"
sha256sum -- * >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" .
echo "built Platform $version in $output"
