# linearizable is violated: process c1, "read -> 0" in [456.000 ms, 468.000 ms]: the operations before it do not lead to that answer (the state then is 1).
format: 2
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
seed: 2
heal: 400ms
faults:
  - { name: power-cut-1.4, power-cut: api, between: handlers, at: 384.649ms, for: 1ms }
plan:
  - { id: o6, client: c1, at: 370ms, f: add, value: 1 }
