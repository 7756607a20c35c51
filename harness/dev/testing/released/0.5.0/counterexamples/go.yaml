# linearizable is violated: key x: process c1, "read x -> null" in [1000.000 ms, 1006.000 ms]: the operations before it cannot produce that result (the state then is 1).
format: 3
description: go
program: "./go-node"
program-hash: "sha256:b9ad349cabe93a06"
env: { MODE: no-sync }
nodes: [n0]
clients: { names: [c1], target: sticky, try: 1s, timeout: 1s, retry: false }
workload:
  lin-kv: { operations: 6, within: 1s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [linearizable]
expect: valid
seed: 3
heal: 1s
faults:
  - { name: power-cut-1, power-cut: n0, between: handlers, at: 1s, for: 1ms }
plan:
  - { id: o5, client: c1, at: 400ms, f: write, key: x, value: 1 }
