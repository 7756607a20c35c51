description: three servers with a replicated log answer every request while servers crash now and then
protocol: multi-paxos
nodes: 3
clients: 4
workload:
  key-value: { operations: 60, within: 10s, keys: 3 }
network: lan
faults:
  - { crash: any, every: 3s..5s, for: 200ms..1s }
settle: 3s
check: [linearizable, invariants]
require: { answered: 95% }
runs: 200
