name: Verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: verify-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: rust:bookworm
      # The tests create namespaces, and keep their data in /dev/shm.
      options: --init --privileged --tmpfs /dev/shm:exec,size=6g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests build the clients of earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run verify

  client-on-macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: cargo run --locked --package lockstep --no-default-features -- --version
