description: a load balancer distributes requests evenly while workers crash now and then
protocol: load-balancer
options: { policy: least-connections }
nodes: { balancer: 1, worker: 3 }
clients: 6
workload:
  requests: { operations: 150, within: 10s, cost: 10ms..80ms }
network: lan
faults:
  - { crash: worker, every: 2s..4s, for: 100ms..2s }
settle: 3s
check: [invariants]
require: { answered: 98% }
runs: 100
