# order-of-tickets is violated: Ticket 1 of c1#2.1 was called after ticket 1 of c1#1.1.
format: 1
description: "nothing goes wrong at all, and all want the lock at once"
protocol: lock-ticket
mutant: seed-article
options: { fencing: true, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server], resource: 0 }
clients: { names: [c1], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 6s, lease: 1s, hold: 50ms..200ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [order-of-tickets]
expect: { violation: order-of-tickets }
seed: 1
heal: 175.001ms
faults: []
plan:
  - { id: o1, client: c1, at: 100ms, f: use, lease: 1, hold: 1, write: resource, value: 1 }
