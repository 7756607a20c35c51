description: without faults, CASPaxos on three servers answers every operation
protocol: caspaxos
nodes: 3
clients: 3
workload:
  register: { operations: 60, within: 5s }
network: lan
settle: 1s
check: [linearizable, invariants]
require: { answered: 99% }
runs: 100
