description: the chain stays linearizable and answers again when its head, its middle or its tail fails
protocol: chain-replication
clients: 3
workload:
  key-value: { operations: 50, within: 5s }
network: lan
faults:
  - { name: failure, crash: head, at: 1s..2s, for: 1s..2s }
settle: 4s
check: [linearizable, invariants]
require: { answered: 95% }
runs: 30
cases:
  head: { reach: [head removed, chain extended] }
  middle: { faults: { failure: { crash: middle } }, reach: [middle removed, chain extended] }
  tail: { faults: { failure: { crash: tail } }, reach: [tail removed, chain extended] }
