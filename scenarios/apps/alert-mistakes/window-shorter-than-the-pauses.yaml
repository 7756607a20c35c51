description: a window of 5m cannot hold for 10m when the job runs every 30m
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 20, within: 130m } }
observe: { scrape: { role: api, every: 2m }, rules: ./window-shorter-than-the-pauses.yml }
faults: [{ name: outage, kill: store, at: 20m..28m, for: 65m..70m }]
cases:
  mistake:
    alerts: { ExportsFail: { when: { fault: outage, for: 30m }, fires-within: 45m, clears-within: 40m } }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { ExportsFailCorrected: { when: { fault: outage, for: 30m }, fires-within: 45m, clears-within: 40m } }
    runs: 2
