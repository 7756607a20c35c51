# linearizable is violated: process c2, "read -> [14,14]" in [1300.000 ms, 1302.000 ms]: the operations before it do not lead to that answer (the state then is [14]).
format: 2
description: a note that a client sends again after its connection broke appears in the list once
app: "../../../../../scenarios/apps/notes/notes.app.ts"
nodes: [notes]
clients: { names: [c2], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  "../../../../../scenarios/apps/notes/notes.workload.ts": { operations: 20, within: 2s }
network: { latency: 1ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 2
heal: 1.3s
faults:
  - { name: disconnect-1.30, disconnect: notes, heard: both, at: 1.272311s }
plan:
  - { id: o9, client: c2, at: 1.2s, f: read }
  - { id: o14, client: c2, at: 1.271s, f: append, value: 14 }
