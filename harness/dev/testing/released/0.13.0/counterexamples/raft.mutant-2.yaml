# elected by a majority is violated: n1 became leader of term 1 with the votes of 1 of 2 servers.
format: 1
description: raft.mutant
protocol: raft
mutant: half-is-a-quorum
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, batch: 64 }
nodes: [n1, n2]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 6, within: 2s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants, elected by a majority]
expect: valid
seed: 1000005
heal: 333.304ms
faults: []
plan: []
