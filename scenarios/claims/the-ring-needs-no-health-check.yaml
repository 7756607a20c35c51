description: one worker of a hash ring crashes, and requests for its keys continue
claim:
  says: with consistent hashing a system continues when a node fails
  source: folklore
  only-if: something detects the failure and removes the node from the ring
  because: a ring that is built once keeps sending requests to the dead node
protocol: load-balancer
options: { policy: hash }
nodes: { balancer: 1, worker: 3 }
clients: 4
workload:
  requests: { operations: 40, within: 5s, cost: 5ms..60ms }
network: lan
faults:
  - { crash: worker, at: 500ms..1500ms, for: 2s..3s }
settle: 6s
check: [invariants]
runs: 50
cases:
  checks-health: { expect: valid }
  ring-ignores-deaths: { aliases: [as-in-the-article], mutant: ring-ignores-deaths, expect: { violation: no request to the dead, within: 50 runs } }
