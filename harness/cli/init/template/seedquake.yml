# Runs every scenario once: each of two machines takes half of the seeds, and `gate` merges the results into one report and one verdict.
name: seedquake
on: [push, pull_request]
jobs:
  scenarios:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      # Failures do not end this job: `gate` judges them.
      - run: npx seedquake run --shard ${{ matrix.shard }}/2 --shrink none --out part || true
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: "part-${{ matrix.shard }}", path: part }

  gate:
    needs: scenarios
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: part-*, path: parts }
      # The last results, for `seedquake run --last-failed` and `--seed next`. They are saved after failures, too.
      - uses: actions/cache/restore@v6
        with:
          path: |
            reports/summary.json
            reports/ledger.jsonl
          key: seedquake-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: seedquake-
      - run: npx seedquake merge parts/* --reporter console github
      - if: always()
        uses: actions/cache/save@v6
        with:
          path: |
            reports/summary.json
            reports/ledger.jsonl
          key: seedquake-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: reports, path: reports }
