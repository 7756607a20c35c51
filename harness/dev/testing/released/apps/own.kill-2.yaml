# linearizable is violated: process c1, "read -> 3" in [1012.000 ms, 1018.000 ms]: the operations before it do not lead to that answer (the state then is 4).
format: 1
description: apps/own/own.kill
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
heal: 1s
faults:
  - { name: kill-1.2, kill: api, cut: { handler: message GET /1, after: 3 }, at: 400ms, for: 1ms }
plan:
  - { id: o5, client: c1, at: 400ms, f: add, value: 1 }
