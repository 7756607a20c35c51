description: a monitor that has restarted sees too few orders in a window that it has not filled
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 100, within: 15m } }
observe: { scrape: { role: api, every: 30s }, rules: ./window-after-a-restart.yml }
faults: [{ kill: monitor, at: 7m..8m, for: 5m }]
cases:
  mistake:
    alerts: { FewOrders: silent }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { FewOrdersCorrected: silent }
    runs: 2
