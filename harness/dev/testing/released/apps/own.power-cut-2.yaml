# linearizable is violated: process c1, "read -> 1" in [268.000 ms, 274.000 ms]: no order with the 1 overlapping operation leads to that answer (the state then is 2 or 5).
format: 1
description: apps/own/own.power-cut
app: "./own.app.js"
nodes: { api: [api], deaf: [deaf], caller: [caller] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  counter: { operations: 10, within: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 2
heal: 200ms
faults:
  - { name: power-cut-1.1, power-cut: api, between: handlers, at: 200ms, for: 1ms }
plan:
  - { id: o1, client: c1, at: 100ms, f: add, value: 1 }
