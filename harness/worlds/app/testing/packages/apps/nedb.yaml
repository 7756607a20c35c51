description: NeDB keeps its notes when its process dies, and not when the power fails
app: ./nedb.app.js
clients: 2
workload: { ./notes.workload.js: { operations: 20, within: 1500ms } }
runs: 15
cases:
  kills: { faults: [{ kill: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  power-cuts:
    faults: [{ power-cut: api, every: 300ms..1s, back-after: 50ms..200ms }]
    expect: { violation: any, within: 15 runs }
