# Checked with actionlint, but not yet run on GitHub. See docs/internals/releasing.md.
name: Test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  sdk:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet test
  all:
    runs-on: ubuntu-24.04
    # The tests use Debian's packages, and create namespaces and mounts as root.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - name: Download Apache Kafka
        run: |
          tests/download-kafka.sh "$RUNNER_TEMP/kafka"
          echo "KAFKA_HOME=$RUNNER_TEMP/kafka" >>"$GITHUB_ENV"
      - run: .ci/run
  manual:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: docs/site.sh
