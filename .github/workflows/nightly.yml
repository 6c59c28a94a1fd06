# Checked with actionlint, but not yet run on GitHub. See docs/internals/releasing.md.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-24.04
    # The tests use Debian's packages, and create namespaces and mounts as root.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    timeout-minutes: 360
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
      # The packaging tests fetch from the checkout, which belongs to the runner's user and not to root.
      - run: git config --global safe.directory '*'
      - name: Download Apache Kafka
        run: |
          tests/download-kafka.sh "$RUNNER_TEMP/kafka"
          echo "KAFKA_HOME=$RUNNER_TEMP/kafka" >>"$GITHUB_ENV"
      - run: tests/setup.sh --yes --long
      - run: ./test.sh --long
        env:
          TEST_STRICT: 1
