description: an alert with its value in a label is a new alert at every evaluation
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 300, within: 15m } }
observe: { rules: ./value-in-a-label.yml }
faults: [{ kill: store, at: 4m..5m, back-after: 6m..8m }]
cases:
  mistake:
    alerts: { ManyErrors: { when: errors above 5% for 2m, fires-within: 4m } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { ManyErrorsCorrected: { when: errors above 5% for 2m, fires-within: 4m } }
    runs: 2
