description: several clients want the lock at the same time, without any fault
protocol: lock-ticket
nodes: { server: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 20, within: 6s, lease: 1s, hold: 50ms..200ms, write: resource }
network: lan
settle: 8s
check: [invariants]
runs: 100
cases:
  keeps-one-number: { aliases: [as-in-the-article], mutant: keeps-one-number, check: [order-of-tickets], expect: { violation: order-of-tickets, within: 20 runs } }
  a-number-for-each-turn: { expect: valid, require: { answered: 95% } }
