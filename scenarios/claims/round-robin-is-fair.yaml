description: workers leave and return while the balancer assigns requests in turn
claim:
  says: round-robin over the indices of the workers gives each worker its turn
  source: folklore
  only-if: it goes by the names of the workers, not by their positions in the list of live workers
  because: when one worker leaves the list, all later ones move up by one position, and one of them is skipped
protocol: load-balancer
options: { policy: round-robin }
nodes: { balancer: 1, worker: 4 }
clients: 6
workload:
  requests: { operations: 80, within: 5s, cost: 5ms..20ms }
network: lan
faults:
  - { crash: worker, every: 500ms..1500ms, for: 500ms..1s }
settle: 6s
check: [invariants]
runs: 50
cases:
  by-name: { expect: valid }
  by-place: { mutant: turns-by-place, expect: { violation: in turn, within: 50 runs } }
