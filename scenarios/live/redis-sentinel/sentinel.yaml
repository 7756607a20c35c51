description: Redis with Sentinel counts correctly without faults, and loses acknowledged writes in a fail-over
app: ./sentinel.app.ts
workload: { counter: { operations: 60, within: 6s } }
settle: 20s
runs: 2
cases:
  calm: {}
  fail-over:
    env: { DOWN_AFTER_MS: 1000 }
    # Clients are in no group, so they go on writing to the old primary.
    faults: [{ partition: [[redis1], [redis2, sentinel1, sentinel2, sentinel3]], at: 500ms, for: 6s }]
    runs: 3
    expect: { violation: linearizable, within: 3 runs }
