description: checkpoints make the state exactly-once, but not the output; a job that fails before its checkpoint is complete writes rows again, unless its sink has transactions
protocol: stream-processor
clients: 3
workload:
  events: { operations: 40, within: 2s }
network: lan
faults:
  - { name: mid-checkpoint, crash: jobmanager, before: { write: checkpoint, nth: 2..5 }, for: 200ms }
settle: 3s
check: [sequential-output]
runs: 30
cases:
  plain-sink: { options: { sink: plain }, expect: { violation: sequential-output, within: 10 runs } }
  transactional-sink: { expect: valid, reach: [restored from a checkpoint] }
