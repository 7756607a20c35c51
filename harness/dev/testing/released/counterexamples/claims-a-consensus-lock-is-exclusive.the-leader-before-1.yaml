# liveness is violated: c1 (asking: use the lock for 50ms, write 1000001) was not answered within 8s after everything had healed at 8.8s
format: 1
description: "the end of a lease is a command in the log; a server that asked its own clock while it applies the log would disagree with the others on who has the lock"
protocol: lock-consensus
mutant: compares-two-clocks
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, fencing: true, try: 300ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server1, server3], resource: 0 }
clients: { names: [c1], target: leader, role: server, try: 300ms, timeout: 20s, retry: true }
workload:
  lock: { operations: 16, within: 20s, lease: 500ms, hold: 50ms..400ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [invariants]
expect: { violation: any }
seed: 8000025
heal: 8.8s
faults:
  - { name: leader-down.17, crash: leader, at: 4.327s, for: 1ms }
  - { name: holder-down.17, crash: holder, at: 8.5s, for: 1ms }
  - { name: leader-down.18, crash: leader, at: 8.767s, for: 1ms }
plan:
  - { id: o13, client: c1, at: 8.52s, f: use, lease: 500, hold: 318, write: resource, value: 1 }
