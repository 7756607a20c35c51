description: workers crash and return while requests are assigned by a hash of their key
claim:
  says: when one of n workers leaves or returns, only about 1/n of the keys move
  source: Karger et al. 1997
  only-if: keys and workers are placed on a ring; a hash modulo the number of workers moves nearly all keys
  because: on a ring, the keys of a missing worker go to its neighbours, and all others stay
protocol: load-balancer
options: { policy: hash }
nodes: { balancer: 1, worker: 4 }
clients: 6
workload:
  requests: { operations: 80, within: 5s, cost: 5ms..20ms, keys: 10 }
network: lan
faults:
  - { crash: worker, every: 500ms..1500ms, for: 500ms..1s }
settle: 6s
check: [invariants]
runs: 50
cases:
  ring: { expect: valid }
  modulo: { mutant: hash-modulo, expect: { violation: a key moves only with cause, within: 50 runs } }
