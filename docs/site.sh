#!/usr/bin/env bash
# Builds the manual as a site with search in artifacts/manual. Any warning, such as a broken link, fails the build.
# Options are passed to `docfx build`: `docs/site.sh --serve --port 8000` also serves the site.
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
cd "$(dirname "$0")/.."
dotnet tool restore >/dev/null

# The generated pages are added to a copy, which has the repository's layout so that relative links work.
source=artifacts/obj/manual
rm -rf "$source" artifacts/manual
mkdir -p "$source/bench"
cp bench/README.md "$source/bench"
cp -R ./*.md docs docs/docfx.json deploy "$source"
sed 's/<svg /<svg width="40" height="28" /' src/Dashboard/wwwroot/favicon.svg >"$source/docs/images/favicon.svg"
cd "$source"
printf -- '---\nredirect_url: docs/README.html\n---\n' >index.md
printf -- '- name: %s\n  href: %s\n' Manual docs/README.md Changelog CHANGELOG.md >toc.yml

# The navigation has the sections and links of the index. docfx names each entry after the title of its page.
printf -- '- name: Contents\n  href: README.md\n' >docs/toc.yml
grep -oE '^## .*|\]\([^)]*\.md\)' docs/README.md | awk '
  /^## / { print "- name: " substr($0, 4) "\n  items:"; next }
  { print "  - href: " substr($0, 3, length($0) - 3) }' >>docs/toc.yml

exec dotnet docfx build docfx.json --output ../../manual --warningsAsErrors "$@"
