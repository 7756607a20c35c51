description: a lock without fencing reaches every client and loses no write while no client pauses for longer than its lease
protocol: lock-redis
nodes: { redis: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 30, within: 20s, lease: 3s, hold: 50ms..300ms, write: resource }
network: lan
faults:
  - { crash: redis, every: 3s..6s, for: 50ms..500ms }
settle: 6s
check: [invariants]
require: { answered: 95% }
runs: 100
