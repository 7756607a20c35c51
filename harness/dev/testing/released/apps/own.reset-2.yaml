# contract is violated: deaf threw in message reset: Error: read ECONNRESET (bundle/seedquake.js:58959)
format: 1
description: apps/own/own.reset
app: "./own.app.js"
nodes: { api: [api], deaf: [deaf], caller: [caller] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  counter: { operations: 10, within: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: contract }
seed: 2
heal: 203.001ms
faults:
  - { name: kill-1.1, kill: caller, between: handlers, at: 200ms, for: 1ms }
plan: []
