description: a client dies with the token, which no other client can return
protocol: lock-token
nodes: { server: 3, resource: 1 }
clients: 3
workload:
  lock: { operations: 12, within: 6s, lease: 1s, hold: 100ms..500ms, write: resource }
network: lan
faults:
  - { name: dies-holding, crash: holder, when: { fact: acquired, nth: 1..4 }, for: 3s..6s }
settle: 6s
check: [invariants]
runs: 100
cases:
  token-never-expires: { aliases: [as-in-the-article], mutant: token-never-expires, expect: { violation: liveness, within: 20 runs } }
  lent: { reach: [token lost with its holder], expect: valid }
