# The README's commands on the other platforms and on the newest release of Node.js. `npm test` includes the pinned digests, in harness/run/digests.test.ts.
name: platforms
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: platforms-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  platforms:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, windows-latest, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - run: npm ci
      - run: npm start
      - run: npm test
  # The other workflows run on Node.js 26, the oldest that is supported.
  newest-node:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: latest, check-latest: true, package-manager-cache: false }
      - run: npm ci
      - run: npm start
      - run: npm test
      - run: npm run test:builtins
      # Skipped unless the runner has the outside data.
      - run: .ci/cases connections
