app: ./page.app.js
workload: { edits: { operations: 6, within: 2s } }
faults: [{ terminate: tab1, at: 1s..2s, back-after: 50ms }]
settle: 10s
runs: 3
