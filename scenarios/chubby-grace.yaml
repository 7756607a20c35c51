description: a failover that takes longer than a lease ends no session whose client waits for the grace period
protocol: chubby
nodes: { server: 5, resource: 0 }
clients: 3
workload:
  files: { operations: 40, within: 10s, hold: 10ms..50ms }
network: lan
faults:
  - { name: no-majority, crash: majority, at: 2s..4s, for: 2s..3s }
settle: 8s
check: [linearizable, invariants]
reach: [session in jeopardy, session came through jeopardy]
require: { answered: 90% }
runs: 100
cases:
  waits: { expect: valid }
  gives-up: { mutant: no-grace, expect: { violation: grace is given, within: 20 runs } }
