# leader completeness is violated: n2 committed entry 1, request c1#1 of term 1, in term 3; n1, elected in term 4, held request c1#1 of term 2 there.
format: 1
description: "leaders that are cut off with their clients leave entries behind, and one of an older term must not be committed by its copies alone"
protocol: raft
mutant: commits-older-terms
options: { heartbeat: 50ms, election-timeout: 150ms..300ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 1, write: 4, cas: 1 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: leader completeness }
seed: 10000032
heal: 1.418001s
faults:
  - { name: partition-1.3, hold: leader, direction: out, clients: keep, at: 450ms, for: 226ms }
  - { name: partition-1.4, hold: leader, clients: keep, at: 655ms, for: 760ms }
plan:
  - { id: o7, client: c1, at: 600ms, f: write, key: x, value: 1 }
