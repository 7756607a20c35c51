# leader completeness is violated: n1 committed entry 3, members n1, n3, n4 of term 2, in term 2; n2, elected in term 3, ended at 2.
format: 1
description: "leaders that are cut off with a spare begin a change each, which the other does not see, and the first comes back"
protocol: raft
mutant: changes-before-own-term
options: { heartbeat: 50ms, election-timeout: 150ms..300ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: single-server }
nodes: [n1, n2, n3, n4]
spare: [n5]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 10, within: 5s, mix: { read: 1, write: 4, cas: 1 }, values: unique, keys: 1 }
network: { latency: 1ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: leader completeness }
seed: 6000318
heal: 1.364225s
faults:
  - { name: just-elected, hold: [n1 -> n2, n1 -> n3], when: { fact: leader, nth: 2 }, for: 189ms }
  - { name: at-once, operate: leader, order: remove-server, when: { fact: leader, nth: 2 } }
  - { name: partition-1, partition: [[n2], [n1, n3, n4]], at: 1.006s, for: 200ms }
  - { name: operate-1, operate: leader, order: add-server, at: 1.1s }
plan: []
