# linearizable is violated: process c1, "read -> [13,13,1000001]" in [1303.000 ms, 1306.000 ms]: the operations before it do not lead to that answer (the state then is [13,1000001]).
format: 1
description: a note that a client sends again after its connection broke appears in the list once
app: "../../../../../scenarios/apps/notes/notes.app.ts"
nodes: [notes]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  "../../../../../scenarios/apps/notes/notes.workload.ts": { operations: 20, within: 2s }
network: { latency: 1.5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 2
heal: 1.3s
faults:
  - { name: disconnect-1.30, disconnect: notes, heard: both, at: 1.253s }
plan:
  - { id: o12, client: c1, at: 1.23s, f: read }
  - { id: o13, client: c1, at: 1.251s, f: append, value: 13 }
