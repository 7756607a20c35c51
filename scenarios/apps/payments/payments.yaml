description: a payment is charged once, even if the answer to its commit is lost
app: ./payments.app.ts
clients: 1
workload: { counter: { operations: 6, within: 500ms } }
faults:
  - { disconnect: db, after: { sql: COMMIT, nth: 1..2 } }
runs: 10
cases:
  same-id: { env: { SAME_ID: "yes" } }
  charged-twice: { expect: { violation: linearizable, within: 10 runs } }
