description: the coordinator dies while it announces a commit; replicated participants do not help unless the decision is replicated too
protocol: sharded-store
nodes: 6
clients: 3
workload:
  list-append: { operations: 20, within: 2s, keys: 5 }
network: lan
faults:
  - { name: dies-knowing, crash: coordinator, after: { send: Decision, nth: 1..40 }, for: 1s..2s }
settle: 6s
check: [atomic commit]
runs: 50
cases:
  # one group has committed; the other asks the new leader, which knows of no commit
  in-memory: { mutant: decision-not-replicated, expect: { violation: atomic commit, within: 50 runs } }
  replicated: { expect: valid, reach: [participant inquired] }
