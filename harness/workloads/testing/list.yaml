app: ./stores.app.js
clients: 3
settle: 500ms
workload: { records: { operations: 20, within: 1s } }
faults: [{ kill: store1, at: 600ms, for: 50ms }]
check: [replicas-agree]
cases:
  right: {}
  strict: { check: [records-kept] }
  keeps-lost-records: { env: { BUG: keeps-lost-records } }
  copies-twice: { env: { BUG: copies-twice } }
