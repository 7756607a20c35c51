# starts is violated: unused does not serve again: 2m after the faults have ended, it still does not listen on any port; its process is running
format: 6
description: unused.hangs
app: "./unused.app.ts"
env: { BUG: hangs }
nodes: { ids: [ids], unused: [unused] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 30, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [unique, invariants]
expect: valid
seed: 1
heal: 3s
faults:
  - { name: kill-1, kill: unused, between: handlers, at: 2.5s, for: 2ms }
plan: []
