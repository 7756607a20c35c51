# no request to the dead is violated: balancer sent c2#1/1 to worker3, which it holds for dead.
format: 1
description: "one worker of a hash ring crashes, and its keys go on being asked for"
protocol: load-balancer
mutant: seed-article-2
options: { policy: hash, virtual-nodes: 100, bound: 150, check: 100ms, dead-after: 350ms, time-out: 800ms, tries: 3 }
nodes: { balancer: [balancer], worker: [worker3] }
clients: { names: [c2], target: any, role: balancer, try: 3s, timeout: 3s, retry: false }
workload:
  requests: { operations: 40, within: 5s, cost: 5ms..60ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: no request to the dead }
seed: 1
heal: 400ms
faults:
  - { name: crash-1, crash: worker3, at: 0s, for: 314ms }
plan: []
