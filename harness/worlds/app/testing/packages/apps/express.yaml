description: an Express server that keeps its sum in a file
app: ./express-synced.app.js
clients: 2
workload: { counter: { operations: 12, within: 1500ms } }
runs: 25
cases:
  power-cuts: { faults: [{ power-cut: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  kills: { faults: [{ kill: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  not-synced-kills: { app: ./express.app.js, faults: [{ kill: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  not-synced:
    app: ./express.app.js
    faults: [{ power-cut: api, every: 300ms..1s, back-after: 50ms..200ms }]
    expect: { violation: linearizable, within: 10 runs }
