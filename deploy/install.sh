#!/usr/bin/env bash
# Installs or updates Platform on this machine. It does not require root.
#
#   install.sh SOURCE [--prefix DIR]
#
# SOURCE  a package (Platform.VERSION.nupkg or platform_VERSION_ARCH.deb), a directory that contains one,
#         or the URL or path of a git repository, optionally followed by #BRANCH or #TAG
# DIR     receives bin/platform and lib/platform. Default: /usr/local for root, ~/.local for other users
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false

fail() { echo "error: $1" >&2; exit "${2:-1}"; }
usage() { fail "$1; use: install.sh SOURCE [--prefix DIR], where SOURCE is a package, a directory that contains one, or a git URL" 2; }

need_dotnet() {
  command -v dotnet >/dev/null || fail "the .NET 11 SDK is needed, but the dotnet command was not found: install it from \
https://dotnet.microsoft.com/download/dotnet/11.0, or use the Debian package of Platform, which includes the runtime"
  dotnet --list-sdks | grep -q '^1[1-9]\.' || fail "the .NET 11 SDK is needed; $(command -v dotnet) has: \
$(dotnet --list-sdks | cut -d' ' -f1 | paste -sd' ' | grep . || echo 'no SDK, only runtimes')"
}

# Each of these fills the folder $release and sets $program to the file in it that starts Platform.

from_tool_package() {
  need_dotnet
  local version
  version=$(basename "$1" .nupkg); version=${version#Platform.}
  dotnet tool install Platform --tool-path "$release" --source "$(dirname "$1")" --version "$version" >"$work/log" 2>&1 \
    || { cat "$work/log" >&2; fail "$1 cannot be installed, see above"; }
  program=$release/platform
}

from_debian_package() {
  command -v dpkg-deb >/dev/null || fail "dpkg-deb is needed to unpack $1, but was not found; use the .nupkg instead"
  dpkg-deb -x "$1" "$work/deb" || fail "$1 is not a valid Debian package"
  [ -x "$work/deb/usr/lib/platform/platform" ] || fail "$1 does not contain Platform"
  cp -R "$work/deb/usr/lib/platform/." "$release"
  program=$release/platform
}

from_git() {
  local address=$1 reference=HEAD machine
  command -v git >/dev/null || fail "git is needed to fetch $1, but the git command was not found"
  need_dotnet
  if [ ! -e "$address" ] && [[ $address == *'#'* ]]; then
    reference=${address##*#} address=${address%#*}
  fi
  [ ! -d "$address" ] || address=$(cd "$address" && pwd)
  git init -q "$work/source"
  git -C "$work/source" fetch -q --depth 1 -- "$address" "$reference" \
    || fail "git cannot fetch ${reference/#HEAD/the latest commit} of $address, see above. SOURCE must be a repository, or a directory that contains a package"
  git -C "$work/source" checkout -q FETCH_HEAD
  [ -f "$work/source/src/Platform/Platform.csproj" ] || fail "$address is not a Platform repository"
  echo "building $(git -C "$work/source" log -1 --format='%h, %s'); this takes about five minutes on two cores"
  cd "$work/source"
  machine=$(dotnet --info | sed -n 's/^ *RID: *//p')
  # The analyzers are for those who change the code.
  dotnet publish src/Platform -c Release -r "$machine" --no-self-contained -o "$release" -p:RunAnalyzers=false \
    --disable-build-servers -v q >"$work/log" 2>&1 \
    || { tail -n 20 "$work/log" >&2; fail "the build failed, see above"; }
  cd - >/dev/null
  program=$release/platform
}

# The newest package of a folder, or nothing.
package_in() { find "$1" -maxdepth 1 \( -name 'Platform.[0-9]*.nupkg' -o -name 'platform_*.deb' \) -printf '%T@ %p\n' | sort -n | tail -n 1 | cut -d' ' -f2-; }

fill_release() {
  local source=$1 package=
  [ ! -d "$source" ] || package=$(package_in "$source")
  source=${package:-$source}
  case $source in
    *.nupkg | *.deb) [ -f "$source" ] || fail "the file $source does not exist"; source=$(realpath "$source") ;;
  esac
  case $source in
    *.nupkg) from_tool_package "$source" ;;
    *.deb) from_debian_package "$source" ;;
    *) from_git "$source" ;;
  esac
}

# A link where the program finds its runtime by itself; else a script that tells it where dotnet is.
write_command() {
  local command=$prefix/bin/platform runtime
  if (unset DOTNET_ROOT; "$program" --version) >/dev/null 2>&1; then
    ln -s "../lib/platform/${program#"$home/"}" "$command.new"
  else
    runtime=$(dotnet --list-runtimes 2>/dev/null | sed -n 's|^Microsoft.NETCore.App 10.*\[\(.*\)/shared/.*|\1|p' | tail -n 1)
    printf '#!/bin/sh\n# Written by install.sh of Platform\nDOTNET_ROOT=${DOTNET_ROOT:-%q} exec %q "$@"\n' "$runtime" "$program" >"$command.new"
    chmod +x "$command.new"
    "$command.new" --version >"$work/log" 2>&1 || { cat "$work/log" >&2; rm "$command.new"; fail "the installed program does not run on this machine, see above"; }
  fi
  mv -fT "$command.new" "$command"
}

is_ours() { [[ $(readlink "$1") == ../lib/platform/* ]] || grep -qs 'Written by install.sh of Platform' "$1"; }

make_folders() {
  mkdir -p "$prefix/bin" "$home" 2>/dev/null && [ -w "$prefix/bin" ] && [ -w "$home" ] \
    || fail "$prefix is not writable by $(id -un); choose another directory, such as --prefix ~/.local"
  prefix=$(cd "$prefix" && pwd) home=$prefix/lib/platform
  [ ! -e "$prefix/bin/platform" ] || is_ours "$prefix/bin/platform" \
    || fail "$prefix/bin/platform already exists and was not installed by this script; remove it, or use another --prefix"
}

# All of it is read before anything runs, so that a script that changes meanwhile does no harm.
main() {
  source= prefix=
  while [ $# -gt 0 ]; do
    case $1 in
      --prefix) [ -n "${2:-}" ] || usage "--prefix needs a directory"; prefix=$2; shift ;;
      --prefix=?*) prefix=${1#*=} ;;
      -h | --help) sed -n '2,/^set /{s/^# \{0,1\}//p}' "$0"; exit ;;
      -*) usage "unknown option $1" ;;
      *) [ -z "$source" ] || usage "only one SOURCE is allowed, but '$source' and '$1' were given"; source=$1 ;;
    esac
    shift
  done
  [ -n "$source" ] || usage "SOURCE is missing"
  # The shell leaves --prefix=~/x as it is.
  prefix=${prefix/#~\//$HOME/}
  [ -n "$prefix" ] || prefix=$([ "$(id -u)" = 0 ] && echo /usr/local || echo "${HOME:?}/.local")

  home=$prefix/lib/platform
  make_folders
  work=$(mktemp -d)
  release=$home/$(date +%Y%m%d-%H%M%S).$$
  trap 'rm -rf "$work"; [ -n "${done:-}" ] || rm -rf "$release"' EXIT
  mkdir "$release"
  fill_release "$source"
  write_command
  done=yes
  # The release before this one stays: a process that still runs may load more of it.
  find "$home" -mindepth 1 -maxdepth 1 -type d | sort | head -n -2 | xargs -r -d '\n' rm -rf

  echo "installed platform $("$prefix/bin/platform" --version) as $prefix/bin/platform; start it with: platform dev"
  [ "$(command -v platform)" = "$prefix/bin/platform" ] || echo "note: to run \`platform\` by name, set PATH=$prefix/bin:\$PATH"
}

main "$@"; exit
