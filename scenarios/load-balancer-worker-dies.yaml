description: one worker crashes, and the balancer must notice it
aliases: [load-balancer-articles]
protocol: load-balancer
options: { policy: least-connections }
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
  never-gives-back: { mutant: never-counts-down, expect: { violation: load is given back, within: 50 runs } }
  ring-of-the-dead: { mutant: ring-ignores-deaths, check: [no request to the dead], expect: { violation: no request to the dead, within: 50 runs } }
  monitors-nothing: { mutant: stays-with-the-dead, expect: { violation: any, within: 50 runs } }
  least-connections: { expect: valid }
  ring: { options: { policy: hash }, expect: valid }
