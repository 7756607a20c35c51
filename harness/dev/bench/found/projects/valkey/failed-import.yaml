# A server is killed during its export, when the target of that export has paused its writes for an export of its own.
description: Valkey Cluster survives a kill while slots migrate
app: ./cluster.app.ts
workload: { register: { operations: 20, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ kill: any, when: { fact: paused, nth: 1..3 }, back-after: 100ms }]
check: [invariants]
runs: 40
