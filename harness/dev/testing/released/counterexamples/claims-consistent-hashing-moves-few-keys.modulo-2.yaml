# a key moves only with cause is violated: balancer sent c1#2/1 to worker3, but k6 was with worker1, which is in service, as worker3 was before.
format: 1
description: "workers crash and come back under a hash of the request's key"
protocol: load-balancer
mutant: hash-modulo
options: { policy: hash, virtual-nodes: 100, bound: 150, check: 100ms, dead-after: 350ms, time-out: 800ms, tries: 3 }
nodes: { balancer: [balancer], worker: [worker1, worker2, worker3, worker4] }
clients: { names: [c1], target: any, role: balancer, try: 3s, timeout: 3s, retry: false }
workload:
  requests: { operations: 80, within: 5s, cost: 5ms..20ms, keys: 10 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: a key moves only with cause }
seed: 2
heal: 403.001ms
faults:
  - { name: crash-1.3, crash: worker2, at: 1ms, for: 314ms }
plan:
  - { id: o28, client: c1, at: 380ms, f: request, cost: 1, key: k6 }
  - { id: o29, client: c1, at: 400ms, f: request, cost: 1, key: k6 }
