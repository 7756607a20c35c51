# linearizable is violated: key x: process 0, "read x -> null" in [1227.000 ms, 1233.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 1000001); the longest linearizable prefix ends before it.
format: 1
description: "a follower that has promised its leader not to vote is asked for its vote by one who does not hear that leader, and restarts now and then"
protocol: raft
mutant: lease-without-promise
options: { heartbeat: 200ms, election-timeout: 400ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: lease, drift-bound: 0, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: any, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 120, within: 6s, mix: { read: 4, write: 1, cas: 0 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 31000124
heal: 1.215s
faults:
  - { name: partition-1.1, partition: [[n1], [n3]], at: 800ms, for: 376ms }
plan: []
