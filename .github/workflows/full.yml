# Every test and scenario: each night, on request, and before a release.
name: full
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  full:
    runs-on: ubuntu-24.04
    # The tests expect the servers of Debian 12. bubblewrap needs the privileges, and orphans need the init process.
    container: { image: "node:26-bookworm", options: --privileged --init --shm-size 2g }
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        # The parts in .ci/parts.txt, except "cases", whose data is not in the repository.
        part: [scenarios, app-scenarios, go-scenarios, executables, programs, containers, apps, examples, bugs, live, maintenance, clients, test-suites, races, packages, platforms, contract, commands, core]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: ./.github/actions/prepare
      - run: .ci/run --full ${{ matrix.part }}
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: "test-durations-${{ matrix.part }}", path: reports/test-durations.tsv, if-no-files-found: ignore }
