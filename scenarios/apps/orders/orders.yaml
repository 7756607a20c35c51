description: the warehouse hears of every order, even if the shop dies right after the commit
app: ./orders.app.ts
clients: 1
workload: { ./orders.workload.ts: { operations: 8, within: 1s } }
faults:
  - { kill: shop, after: { sql: COMMIT }, for: 50ms }
runs: 10
cases:
  outbox: { env: { OUTBOX: "yes" } }
  never-sent: { expect: { violation: linearizable, within: 10 runs } }
