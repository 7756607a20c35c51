# no-lost-write is violated: resource accepted the write of 1 under c2#1.1, the 1st to take the lock (token 1), after that of 2 under c1#1.1, the 2nd to take the lock (token 2): the newer write is lost.
format: 1
description: a holder that sleeps past its lease wakes up and writes over the next holder
protocol: lock-ticket
options: { fencing: false, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server], resource: [resource] }
clients: { names: [c1, c2], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 20s, lease: 1s, hold: 100ms..500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [mutual-exclusion, no-lost-write]
expect: { violation: no-lost-write }
seed: 1
heal: 3.110001s
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1 }, for: 1.401s }
plan:
  - { id: o2, client: c2, at: 1.7s, f: use, lease: 1000, hold: 0, write: resource, value: 1 }
  - { id: o4, client: c1, at: 3s, f: use, lease: 1000, hold: 0, write: resource, value: 2 }
