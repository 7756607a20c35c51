description: the shop's error alert pages when its store is cut off for minutes, and not for seconds
app: ./shop.app.ts
clients: 2
workload: { requests: { operations: 600, within: 30m } }
observe:
  scrape: { every: 15s }
  rules: ./alerts.yml
  alertmanager: ./alertmanager.yml
alerts:
  HighErrorRate: { when: errors above 5% for 2m, fires-within: 5m, clears-within: 10m }
  others: silent
faults:
  - { name: outage, partition: store, at: 5m..10m, for: 10s..15m }
cases:
  store-cut-off: { runs: 3 }
  # The shop counts only the requests that reach it, and the monitor still does.
  clients-cut-off:
    faults: [{ partition: [[api], [c1, c2]], at: 5m..10m, for: 10s..15m }]
    expect: { violation: alerts, within: 10 runs }
