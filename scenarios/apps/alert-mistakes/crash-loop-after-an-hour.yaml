description: a crash loop is reported only after an hour
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 20, within: 72m } }
observe: { scrape: { role: api, every: 1m }, rules: ./crash-loop-after-an-hour.yml }
faults: [{ name: loop, kill: api, every: 3m..4m, for: 10s }]
cases:
  mistake:
    alerts: { CrashLooping: { when: { fault: loop, for: 10m }, fires-within: 20m } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { CrashLoopingCorrected: { when: { fault: loop, for: 10m }, fires-within: 20m } }
    runs: 2
