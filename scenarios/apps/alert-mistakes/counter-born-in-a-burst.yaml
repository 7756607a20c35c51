description: a counter that first appears after a burst of errors has not increased
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 600, within: 10m } }
observe: { scrape: { every: 1m }, rules: ./counter-born-in-a-burst.yml }
faults: [{ kill: store, at: 6m..7m, back-after: 15s..20s }]
cases:
  mistake:
    alerts: { Errors: { when: errors above 10% for 5s, fires-within: 150s } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { ErrorsCorrected: { when: errors above 10% for 5s, fires-within: 150s } }
    runs: 2
