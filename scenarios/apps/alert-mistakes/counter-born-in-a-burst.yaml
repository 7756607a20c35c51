description: a counter that first appears after a burst of errors has not increased
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 150, within: 510s } }
observe: { scrape: { role: api, every: 1m }, rules: ./counter-born-in-a-burst.yml }
faults: [{ kill: store, at: 310s..330s, for: 20s..25s }]
cases:
  mistake:
    alerts: { Errors: { when: errors above 10% for 5s, fires-within: 150s } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { ErrorsCorrected: { when: errors above 10% for 5s, fires-within: 150s } }
    runs: 2
