# contract is violated: redis1 died of SIGABRT in propagateNow: ==> server.c:3689 '!(isPausedActions(PAUSE_ACTION_REPLICA) && (!server.client_pause_in_transaction))' is not true (src/server.c:3689)
format: 12
edition: 15
violated: contract
description: Redis Cluster survives the import of a slot during a manual failover
app: "./import.app.ts"
nodes: [redis1, redis2, redis3, redis4]
clients: { names: [c1], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  requests: { operations: 3, within: 100ms, cost: 5ms..50ms }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [invariants]
expect: valid
seed: 20
boot-seed: -2000
ending: requests-first
watch: short
heal: 4s
faults: []
plan:
  - { id: o1, client: c1, at: 2.94s, f: request, cost: 1 }
