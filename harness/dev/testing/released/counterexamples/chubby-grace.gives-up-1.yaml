# grace is given is violated: c1 gave its session c1#1.1 up, which lived, after 0 ms of a grace period of 4500.
format: 1
description: a fail-over that takes longer than a lease loses no session whose client waits for the grace period
protocol: chubby
mutant: no-grace
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, lease: 1.2s, grace: 4.5s, lock-delay: 800ms, sequencers: true, try: 200ms, back-off: 50ms..150ms, patience: 20s }
nodes: { server: [server2], resource: 0 }
clients: { names: [c1], target: leader, role: server, try: 200ms, timeout: 20s, retry: true }
workload:
  files: { operations: 40, within: 10s, files: 2, mix: { read: 5, write: 2, use: 3 }, hold: 10ms..50ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [linearizable, invariants]
expect: { violation: grace is given }
seed: 18000055
heal: 4.018001s
faults:
  - { name: no-majority, crash: server2, at: 0s, for: 2.858s }
plan:
  - { id: o20, client: c1, at: 2.83s, f: write, file: f2, value: 1 }
