description: a load balancer that uses connections distributes requests evenly while connections break now and then
protocol: load-balancer-on-streams
options: { policy: least-connections }
nodes: { balancer: 1, worker: 3 }
clients: 6
workload:
  requests: { operations: 150, within: 10s, cost: 10ms..80ms }
network: lan
faults:
  - { disconnect: balancer <-> worker, every: 2s..4s }
settle: 5s
check: [invariants]
reach: [connection lost with open requests]
require: { answered: 90% }
runs: 100
