description: json-server loses its whole database in a power cut, unless it is given a safe way to write
app: ./json-server.app.js
clients: 2
workload: { key-value: { operations: 15, within: 1500ms, keys: 1, mix: { read: 5, write: 4 } } }
faults: [{ power-cut: api, every: 300ms..1s, back-after: 50ms..200ms }]
runs: 15
cases:
  safe: { env: { SAFE: yes } }
  in-place: { expect: { violation: linearizable, within: 15 runs } }
