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
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: ./.github/actions/prepare
        with: { go-version: stable }
      - run: .ci/run --full
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: test-durations, path: reports/test-durations.tsv }
