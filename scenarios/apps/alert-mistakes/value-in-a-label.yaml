description: an alert with its value in a label is a new alert at every evaluation
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 80, within: 8m } }
observe: { scrape: { role: api, every: 30s }, rules: ./value-in-a-label.yml }
faults: [{ kill: store, at: 2m..150s, for: 5m }]
cases:
  mistake:
    alerts: { ManyErrors: { when: errors above 5% for 2m, fires-within: 5m } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { ManyErrorsCorrected: { when: errors above 5% for 2m, fires-within: 5m } }
    runs: 2
