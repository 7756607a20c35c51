# linearizable is violated: key x: process 0, "read x -> null" in [3481.500 ms, 3487.500 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 1000003); the longest linearizable prefix ends before it.
format: 1
description: "leaders that read under leases hand over, are cut off from one server but not from the other, fall silent, and hear late answers"
protocol: raft
mutant: lease-from-the-answer
options: { heartbeat: 150ms, election-timeout: 400ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: lease, drift-bound: 0, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c3], target: any, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 200, within: 6s, mix: { read: 4, write: 2, cas: 0 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 10000052
heal: 3.4635s
faults:
  - { name: hears-late.4, slow-link: leader, direction: in, clients: keep, extra: 130.451ms, at: 2s, for: 1.501s }
  - { name: silent.3, partition: leader, direction: out, at: 3s, for: 314ms }
plan: []
