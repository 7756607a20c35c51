# GitHub Actions: eight workers and a coordinator. The Redis must be one that the runners can reach.
on: { schedule: [{ cron: "0 1 * * *" }] }
env:
  QUEUE: rediss://queue.example.com:6380
  SEEDQUAKE_QUEUE_PASSWORD: ${{ secrets.QUEUE_PASSWORD }}
jobs:
  workers:
    runs-on: ubuntu-latest
    strategy: { fail-fast: false, matrix: { machine: [1, 2, 3, 4, 5, 6, 7, 8] } }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26.15.1 }
      - run: npm ci
      - run: npx seedquake worker --queue "$QUEUE" --idle 1m
  campaign:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26.15.1 }
      - run: npm ci
      - run: npx seedquake run --queue "$QUEUE" --time 5h --seed random
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: reports, path: reports }
