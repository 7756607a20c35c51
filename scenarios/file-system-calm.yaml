description: appends go on and chunks get new replicas while a chunkserver crashes now and then
protocol: file-system
clients: 3
workload:
  records: { operations: 60, within: 6s }
network: lan
faults:
  - { crash: chunkserver, every: 2s..4s, for: 700ms..1500ms }
settle: 4s
check: [records-kept, invariants]
reach: [chunk re-replicated]
require: { answered: 95% }
runs: 50
