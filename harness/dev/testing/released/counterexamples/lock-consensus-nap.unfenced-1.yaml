# no-lost-write is violated: resource accepted the write of 1 under c1#1.1, the 1st to take the lock (token 1), after that of 2 under c2#1.8, the 2nd to take the lock (token 2): the newer write is lost.
format: 1
description: "consensus keeps the lock one, not the resource; a holder that sleeps past its lease writes over the next one's work unless the resource checks its token"
protocol: lock-consensus
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, fencing: false, try: 300ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server3], resource: [resource] }
clients: { names: [c1, c2], target: leader, role: server, try: 300ms, timeout: 20s, retry: true }
workload:
  lock: { operations: 12, within: 20s, lease: 2s, hold: 100ms..1s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [invariants]
expect: { violation: no-lost-write }
seed: 2000007
heal: 2.799001s
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1 }, for: 2.2s }
plan:
  - { id: o1, client: c1, at: 590ms, f: use, lease: 2000, hold: 0, write: resource, value: 1 }
  - { id: o6, client: c2, at: 2.15s, f: use, lease: 2000, hold: 0, write: resource, value: 2 }
