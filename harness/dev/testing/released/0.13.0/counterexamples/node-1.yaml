# liveness is violated: c1 (asking: generate) was not answered within 3s after everything had healed at 3s, except with errors; the last error was: no id
format: 11
description: node
app: "./scenarios/node.app.ts"
env: { BUG: errors }
nodes: [ids2]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 30, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [unique, invariants]
expect: valid
seed: 1
start-offsets: { ids2: 1ms }
heal: 3s
faults:
  - { name: kill-1, kill: ids2, between: handlers, at: 2.5s, for: 2ms }
plan: []
