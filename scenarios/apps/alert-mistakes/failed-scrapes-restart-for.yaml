description: the failed scrapes of a crash loop start the wait of an alert again and again
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 60, within: 13m } }
observe: { scrape: { role: api, every: 15s }, rules: ./failed-scrapes-restart-for.yml }
faults:
  - { name: outage, kill: store, at: 1m..2m, for: 11m }
  - { kill: api, every: 2m..3m, for: 30s }
cases:
  mistake:
    alerts: { StoreUnreachable: { when: { fault: outage, for: 5m }, fires-within: 8m } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { StoreUnreachableCorrected: { when: { fault: outage, for: 5m }, fires-within: 8m } }
    runs: 2
