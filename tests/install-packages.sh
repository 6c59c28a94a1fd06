#!/usr/bin/env bash
# The part of setup.sh that runs as root. Installs Debian packages without starting or enabling their services.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive

# A link in one of these directories starts a service at boot, under systemd or System V init.
boot_links() { find /etc/systemd/system/*.{wants,requires} /etc/rc?.d/S* -type l 2>/dev/null | sort || true; }

clean_up() {
  rm "$policy"
  [ ! -e "$saved" ] || mv "$saved" "$policy"
  comm -13 <(echo "$links_before") <(boot_links) | while read -r link; do
    case $link in
      # A K link records that the service is disabled, so that an upgrade does not enable it again.
      /etc/rc*) mv "$link" "${link/.d\/S/.d/K}" ;;
      *) rm "$link" ;;
    esac
  done
}

# Packages ask this program before they start a service, and exit code 101 forbids it.
policy=/usr/sbin/policy-rc.d
saved=$policy.before-platform-tests
links_before=$(boot_links)
[ ! -e "$policy" ] || [ -e "$saved" ] || mv "$policy" "$saved"
trap clean_up EXIT
printf '#!/bin/sh\nexit 101\n' >"$policy"
chmod +x "$policy"
apt-get update -qq
apt-get install -y -qq --no-install-recommends "$@" >/dev/null
