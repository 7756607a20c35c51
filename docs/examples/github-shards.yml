# GitHub Actions: runs the scenarios on two machines, and merges their results.
on: [push, pull_request]
jobs:
  scenarios:
    runs-on: ubuntu-latest
    strategy: { fail-fast: false, matrix: { shard: [1, 2] } }
    steps:
      - uses: actions/checkout@v7
      - run: npm ci
      - run: npx seedquake run --shard ${{ matrix.shard }}/2 --shrink none --out part || true
      - uses: actions/upload-artifact@v7
        with: { name: "part-${{ matrix.shard }}", path: part }
  gate:
    needs: scenarios
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: part-*, path: parts }
      - run: npx seedquake merge parts/* --reporter console github
