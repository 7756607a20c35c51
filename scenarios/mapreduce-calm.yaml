description: jobs are answered while workers crash now and then
protocol: mapreduce
nodes: { master: 2, worker: 4, storage: 1 }
clients: 3
workload:
  word-count: { operations: 30, within: 10s }
network: lan
faults:
  - { crash: worker, every: 3s..6s, for: 200ms..1s }
settle: 5s
check: [invariants]
require: { answered: 95% }
runs: 100
