description: a Hono server loses nothing when connections break
app: ./hono.app.js
clients: 2
workload: { counter: { operations: 15, within: 1s } }
faults: [{ disconnect: api, every: 100ms..500ms }]
runs: 25
