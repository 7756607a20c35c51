# leader completeness is violated: n2 committed entry 1, the no-op of term 1, in term 1; n2, elected in term 2, ended at 0.
format: 1
description: "servers acknowledge entries before they are on the disk, and the power fails"
protocol: raft
mutant: acks-before-sync
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n2]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 2, write: 3, cas: 0 }, values: unique, keys: 1 }
network: { latency: 6ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: any }
seed: 19000059
heal: 1.244945s
faults:
  - { name: crash-1.10, crash: n2, at: 900ms, for: 1ms }
plan: []
