# log matching is violated: entry 2 of term 2 stands behind the no-op of term 2 in n2's log and behind the no-op of term 1 in n3's.
format: 1
description: a server that dies while it replaces entries of an old leader must not come back with old and new ones in a row
protocol: raft
mutant: truncation-not-synced
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 3s, mix: { read: 0, write: 4, cas: 1 }, values: unique, keys: 1 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: log matching }
seed: 4000132
heal: 1.041449s
faults:
  - { name: partition-1.4, partition: leader, before: { timer: election, by: n2, nth: 1 }, for: 597ms }
  - { name: while-replacing.3, crash: n3, cut: { handler: message AppendEntries, after: 5 }, at: 1s, for: 1ms }
plan:
  - { id: o16, client: c1, at: 770ms, f: write, key: x, value: 1 }
