description: a note that a client sends again after its connection broke appears in the list once
app: ./careful.app.ts
clients: 2
workload: { ./notes.workload.ts: { operations: 20, within: 2s } }
faults:
  - { disconnect: notes, every: 50ms..300ms }
runs: 40
cases:
  once: {}
  twice: { app: ./notes.app.ts, expect: { violation: linearizable, within: 40 runs } }
