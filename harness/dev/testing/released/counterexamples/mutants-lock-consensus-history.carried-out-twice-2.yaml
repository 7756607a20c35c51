# linearizable is violated: process 0, "{"f":"acquire","lease":600} -> {"taken":2}" in [1833.141 ms, 1857.141 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be {"over":false,"token":1}); the longest linearizable prefix ends before it.
format: 1
description: "a command that is carried out twice, or a look that asks nobody, must show in the history of single commands"
protocol: lock-consensus
mutant: no-sessions
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, fencing: true, try: 300ms, back-off: 20ms..80ms, patience: 3s }
nodes: { server: [server2, server3], resource: 0 }
clients: { names: [c1], target: leader, role: server, try: 300ms, timeout: 20s, retry: true }
workload:
  lease: { operations: 60, within: 10s, lease: 600ms, mix: { acquire: 4, extend: 1, release: 3, holder: 3 } }
network: { latency: 6ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 13000041
heal: 1.3s
faults:
  - { name: leader-down.1, crash: leader, at: 1s, for: 314ms }
plan:
  - { id: o4, client: c1, at: 500ms, f: acquire, lease: 600 }
  - { id: o6, client: c1, at: 1s, f: acquire, lease: 600 }
