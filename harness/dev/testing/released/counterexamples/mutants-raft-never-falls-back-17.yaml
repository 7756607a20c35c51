# leader completeness is violated: n3 committed entry 8, members n3, n2, n4 of term 6, in term 6; n1, elected in term 7, ended at 7.
format: 1
description: "leaders that are cut off begin changes that are overwritten, and must go by what was before"
protocol: raft
mutant: never-falls-back
options: { heartbeat: 30ms, election-timeout: 100ms..200ms, pre-vote: false, check-quorum: true, sticky-leader: true, reads: index, drift-bound: 10, snapshot-every: 0, membership: single-server }
nodes: [n1, n2]
spare: [n3, n4]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 20, within: 6s, mix: { read: 1, write: 4, cas: 1 }, values: unique, keys: 1 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: leader completeness }
seed: 17
heal: 1.407177s
faults:
  - { name: operate-1.1, operate: leader, order: add-server, at: 150ms }
  - { name: operate-2.1, operate: leader, order: remove-server, at: 189.673ms }
  - { name: partition-1.1, hold: n1 -> n3, at: 347.643ms, for: 178ms }
  - { name: operate-1.4, operate: leader, order: add-server, at: 660ms }
  - { name: partition-1.2, hold: [n3 -> n1, n3 -> n2], at: 700ms, for: 151ms }
  - { name: operate-2.5, operate: leader, order: remove-server, at: 820ms }
  - { name: partition-1.3, hold: n1 -> n3, at: 970ms, for: 100ms }
  - { name: operate-1.9, operate: leader, order: add-server, at: 1.3s }
  - { name: partition-1.4, hold: n3 -> n2, at: 1.3s, for: 111ms }
plan: []
