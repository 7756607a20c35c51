# liveness is violated: c1 (asking: request 1ms of work) was not answered within 20s after everything had healed at 9s, except with errors; the last error was: CLUSTERDOWN The cluster is down
format: 12
edition: 15
violated: liveness
description: valkey-2169-aimed
app: "./cluster.app.ts"
nodes: [redis1, redis2, redis3, redis4, redis5, redis6, redis7]
clients: { names: [c1], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  requests: { operations: 1, within: 1s, cost: 5ms..50ms }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [invariants]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 9s
faults:
  - { name: partition-1, partition: redis2 -> redis5, at: 8s, for: 900ms }
  - { name: gone-1, gone: redis2, how: down, at: 8.6s }
plan:
  - { id: m1, client: c1, at: 8.01s, via: redis2, f: bump-epoch, maintenance: true }
