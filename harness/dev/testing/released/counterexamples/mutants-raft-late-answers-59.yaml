# linearizable is violated: key x: process 0, "read x -> null" in [900.000 ms, 931.250 ms], but no order of the 1 operation around it explains it (the state there can only be 15 or 1000002); the longest linearizable prefix ends before it.
format: 1
description: "a leader that hears nothing for a while, and then late answers first, must not take them for an answer to a read that came since"
protocol: raft
mutant: reads-count-late-answers
options: { heartbeat: 50ms, election-timeout: 150ms..900ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 120, within: 6s, mix: { read: 3, write: 2, cas: 0 }, values: unique, keys: 1 }
network: { latency: 11.25ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 1000062
heal: 920ms
faults:
  - { name: late-leader.1, hold: leader, clients: keep, at: 500ms, for: 439ms }
plan:
  - { id: o9, client: c1, at: 200ms, f: read, key: x }
  - { id: o15, client: c2, at: 461ms, f: write, key: x, value: 15 }
  - { id: o23, client: c1, at: 900ms, f: read, key: x }
