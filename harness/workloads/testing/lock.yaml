app: ./stores.app.js
clients: 3
settle: 500ms
workload: { lease: { operations: 40, within: 1s, lease: 200ms, mix: { acquire: 1, extend: 2, holder: 2 } } }
cases:
  right: {}
  clock-jump: { faults: [{ clock-jump: store1, by: 1s, at: 400ms }] }
  ignores-extensions: { env: { BUG: ignores-extensions } }
