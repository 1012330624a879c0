name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# Each run continues the journal of the previous one.
concurrency: soak

jobs:
  advisories:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - name: cargo deny check advisories
        run: cargo xtask advisories

  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container:
      image: rust:bookworm
      # The tests create namespaces, and keep their data in /dev/shm.
      options: --init --privileged --tmpfs /dev/shm:exec,size=6g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: apt-get install -y -qq buildah mmdebstrap
      - uses: actions/cache/restore@v4
        with:
          path: ~/soak-journal
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: soak-
      - run: cargo xtask soak --minutes 240 --journal "$HOME/soak-journal"
      - uses: actions/cache/save@v4
        if: always() # the journal must remember failures too
        with:
          path: ~/soak-journal
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
