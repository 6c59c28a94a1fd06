#!/usr/bin/env bash
# Pushes the container image, and uploads the output of release.sh as a draft release on GitHub.
#   publish.sh VERSION IMAGE [DIR, artifacts/release by default]
# It logs in to the image's registry if REGISTRY_USER and REGISTRY_PASSWORD are set.
set -euo pipefail
fail() { echo "error: $1" >&2; exit "${2:-1}"; }
[[ -n ${1:-} && ${2:-} == */* ]] || fail "use: publish.sh VERSION IMAGE [DIR], where IMAGE is REGISTRY/NAME" 2
repository=$(cd "$(dirname "$0")/.." && pwd)
version=${1#v} image=$2 files=$(realpath -m "${3:-$repository/artifacts/release}")
cd "$repository"

grep -qsF "platform-$version.tgz" "$files/SHA256SUMS" \
  || fail "$files has no complete release $version; run deploy/release.sh $version"
(cd "$files" && sha256sum --check --quiet SHA256SUMS)
git rev-parse -q --verify "refs/tags/v$version" >/dev/null \
  || fail "the tag v$version does not exist; create and push it"

if [ -n "${REGISTRY_USER:-}" ]; then
  docker login "${image%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"${REGISTRY_PASSWORD:?}"
fi
git archive "v$version" | docker buildx build --platform linux/amd64,linux/arm64 --tag "$image:$version" --push -
git show "v$version:CHANGELOG.md" | awk -v version="$version" '/^## / { current = ($2 == version); next } current' \
  | gh release create "v$version" --draft --verify-tag --title "Platform $version" --notes-file - "$files"/*
