# one grant a token is violated: server2 granted the lock to c1#2.10 with the token 2, with which server1 had granted it to c1#2.1.
format: 1
description: "the end of a lease is a command in the log; a server that asked its own clock while it applies the log would disagree with the others on who has the lock"
protocol: lock-consensus
mutant: replicas-expire-by-their-clocks
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, fencing: true, try: 300ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server1, server2], resource: 0 }
clients: { names: [c1], target: leader, role: server, try: 300ms, timeout: 20s, retry: true }
workload:
  lock: { operations: 16, within: 20s, lease: 500ms, hold: 50ms..400ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [invariants]
expect: { violation: one grant a token }
seed: 22000067
heal: 1.613487s
faults:
  - { name: holder-down.1, crash: holder, at: 100ms, for: 1ms }
  - { name: leader-down.2, crash: leader, at: 660ms, for: 1ms }
plan:
  - { id: o1, client: c1, at: 560ms, f: use, lease: 500, hold: 348, write: resource, value: 1 }
  - { id: o2, client: c1, at: 1s, f: use, lease: 500, hold: 0, write: resource, value: 2 }
