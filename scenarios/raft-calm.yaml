description: a replicated log on five servers answers every request while servers crash now and then
protocol: raft
nodes: 5
clients: 4
workload:
  key-value: { operations: 60, within: 10s, keys: 3, mix: { read: 5, write: 3, cas: 2 } }
network: lan
faults:
  - { crash: any, every: 3s..5s, for: 200ms..1s }
settle: 3s
check: [linearizable, invariants]
require: { answered: 95% }
limits: { latency.p95: 60ms }
runs: 200
