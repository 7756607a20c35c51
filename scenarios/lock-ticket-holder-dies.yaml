description: a client dies while it holds the lock or waits for it
protocol: lock-ticket
nodes: { server: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 20, within: 6s, lease: 1s, hold: 100ms..500ms, write: resource }
network: lan
faults:
  - { name: dies-holding, crash: holder, when: { fact: acquired, nth: 1..4 }, for: 3s..6s }
  - { name: dies-waiting, crash: one client, when: { fact: taken, nth: 2..6 }, for: 3s..6s }
settle: 8s
check: [invariants]
runs: 100
cases:
  waits-for-the-dead: { mutant: waits-for-the-dead, expect: { violation: liveness, within: 20 runs } }
  passes-them-over: { reach: [ticket passed over, holder timed out], expect: valid }
