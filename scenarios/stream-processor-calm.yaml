description: the output equals that of a sequential run while a task manager crashes now and then
protocol: stream-processor
clients: 3
workload:
  events: { operations: 60, within: 5s }
network: lan
faults:
  - { crash: taskmanager, every: 2s..3s, for: 200ms..1s }
settle: 3s
check: [sequential-output, invariants]
reach: [restored from a checkpoint]
require: { answered: 95% }
runs: 50
