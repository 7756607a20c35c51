description: every replica performs what was decided before the faults ended
protocol: multi-paxos
options: { checkpoint: 1000 } # a replica that installs a checkpoint performs none of its slots
workload:
  key-value: { operations: 40, within: 5s }
faults: [tolerated]
invariants:
  - { after: decided, eventually: performed, per: slot, by: all }
runs: 40
