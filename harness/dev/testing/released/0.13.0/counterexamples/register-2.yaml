# linearizable is violated: process c1, "read -> null" in [1000.000 ms, 1006.000 ms]: the operations before it cannot produce that result (the state then is 1).
format: 3
description: register
protocol: "./scenarios/register.js"
nodes: [n1]
clients: { names: [c1], target: any, try: 100ms, timeout: 500ms, retry: false }
workload:
  register: { operations: 10, within: 1s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: valid
seed: 2
heal: 1s
faults:
  - { name: crash-1, crash: n1, between: handlers, at: 400ms, for: 1ms }
plan:
  - { id: o4, client: c1, at: 300ms, f: write, value: 1 }
