# The checks that every change must pass.
name: gate
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  gate:
    runs-on: ubuntu-24.04
    # The tests expect the servers of Debian 12. bubblewrap needs the privileges, and orphans need the init process.
    container: { image: "node:26-bookworm", options: --privileged --init --shm-size 2g }
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        area: [protocols, servers, web]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: ./.github/actions/prepare
      - run: .ci/run --area ${{ matrix.area }}
