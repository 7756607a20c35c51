app: ./devices.app.js
workload: { edits: { operations: 6, within: 2s } }
faults: [{ partition: device1, at: 0.5s..1s, for: 4s }]
settle: 10s
runs: 3
