description: a monitor that has restarted sees too few orders in a window that it has not filled
app: ../shop/shop.app.ts
clients: 2
workload: { requests: { operations: 360, within: 30m } }
observe: { rules: ./window-after-a-restart.yml }
faults: [{ kill: monitor, at: 12m..14m, back-after: 10m..12m }]
cases:
  mistake:
    alerts: { FewOrders: silent }
    expect: { violation: alerts, within: 10 runs }
  corrected:
    alerts: { FewOrdersCorrected: silent }
    runs: 2
