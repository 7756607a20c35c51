description: transactions across three groups are strictly serializable while shards move and a server crashes now and then
protocol: sharded-store
options: { groups: 3, shards: 6 }
nodes: 9
clients: 3
workload:
  list-append: { operations: 40, within: 5s, keys: 6 }
network: lan
faults:
  - { crash: any, every: 2s..4s, for: 200ms..1s }
settle: 5s
check: [strict-serializable, invariants]
reach: [shard moved, transaction across groups]
require: { answered: 95% }
runs: 30
