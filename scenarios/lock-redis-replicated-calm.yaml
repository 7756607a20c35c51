description: a lock with a replica reaches every client, and a failover between two holders goes unnoticed
protocol: lock-redis-replicated
options: { wait: 1 }
nodes: { redis: 2, sentinel: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 30, within: 20s, lease: 2s, hold: 50ms..300ms, write: resource }
network: lan
faults:
  - { crash: redis, every: 3s..6s, for: 500ms..1500ms }
settle: 6s
check: [invariants]
reach: [fail-over]
require: { answered: 90% }
runs: 100
