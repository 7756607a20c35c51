description: a WebSocket client that resends after a reconnect doubles a note
app: ./ws-knows.app.js
clients: 2
workload: { ./notes.workload.js: { operations: 20, within: 2s } }
faults: [{ disconnect: notes, every: 50ms..300ms }]
runs: 50
cases:
  once: {}
  twice: { app: ./ws.app.js, expect: { violation: linearizable, within: 50 runs } }
