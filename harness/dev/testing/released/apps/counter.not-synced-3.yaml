# linearizable is violated: process c1, "read -> 3" in [1412.616 ms, 1418.616 ms]: the operations before it do not lead to that answer (the state then is 4).
format: 1
description: what the counter has acknowledged survives power cuts and kills
app: "../../../../../scenarios/apps/counter/counter.app.ts"
nodes: [api]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  counter: { operations: 12, within: 1500ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 3
heal: 1.4s
faults:
  - { name: power-cut-1.3, power-cut: api, between: handlers, at: 450ms, for: 1ms }
plan:
  - { id: o4, client: c1, at: 300ms, f: add, value: 1 }
