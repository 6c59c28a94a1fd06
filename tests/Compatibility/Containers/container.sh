#!/usr/bin/env bash
# Builds the root file system of a test container and keeps its namespaces alive until standard input closes.
# Runs under `unshare --mount --net --uts`: container.sh DIRECTORY HOSTNAME HOSTS_FILE REPOSITORY BINARY [SOURCE:TARGET[:ro]...]
set -euo pipefail
root=$1 hostname=$2 hosts=$3 repository=$4 binary=$5
shift 5

bind() { mkdir -p "$root$2"; mount --rbind "$1" "$root$2"; }

mount -t tmpfs -o mode=755 tmpfs "$root"
mount --make-unbindable "$root"
# Programs come from this machine. The directories that a service or its configs write to are private.
for entry in /*; do
  case $entry in
    /etc) cp -a /etc "$root" 2>/dev/null || true ;;
    /var | /run | /mnt) mkdir -p "$root$entry" ;;
    *) if [ -L "$entry" ]; then cp -a "$entry" "$root"; elif [ -d "$entry" ]; then bind "$entry" "$entry"; fi ;;
  esac
done
mkdir -p "$root/var/lib" "$root/var/tmp" "$root/workdir" "$root/product"
# Volumes come first: one at /tmp must not hide the directories that follow.
for volume in "$@"; do
  IFS=: read -r source target mode <<<"$volume"
  bind "$source" "$target"
  [ "$mode" != ro ] || mount -o remount,bind,ro "$root$target"
done
bind "$repository" "$repository"
# tests/setup.sh installs the conda environments here.
[ ! -d /var/cache/platform-tests ] || bind /var/cache/platform-tests /var/cache/platform-tests
# A user other than root may have no access to the directories above the binary.
bind "$(dirname "$binary")" /product/bin
bind "$(dirname "$hosts")" "$(dirname "$hosts")"
printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' "/product/bin/$(basename "$binary")" >"$root/product/platform"
chmod +x "$root/product/platform"

ln -sf "$hosts" "$root/etc/hosts"
echo 'hosts: files' >"$root/etc/nsswitch.conf"

hostname "$hostname"
ip link set lo up
exec chroot "$root" sh -c 'cd /workdir && echo ready && exec cat'
