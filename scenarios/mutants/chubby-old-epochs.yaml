description: acknowledgements for the previous master must not count for the new one
protocol: chubby
nodes: { server: 3, resource: 0 }
clients: 3
workload:
  files: { operations: 200, within: 12s, files: 1, mix: { read: 9, write: 1 } }
network: lan
faults:
  - { name: master-down, crash: master, every: 1500ms..3s, for: 300ms..1s }
settle: 6s
check: [linearizable, invariants]
runs: 100
cases:
  right: { expect: valid }
  counted-all-the-same: { mutant: takes-old-epochs, expect: { violation: cache coherence, within: 100 runs } }
