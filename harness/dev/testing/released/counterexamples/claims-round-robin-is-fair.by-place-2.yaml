# in turn is violated: balancer sent c1#3/2 to worker2, but it was the turn of worker1.
format: 1
description: workers are taken out and come back while their balancer deals requests in turn
protocol: load-balancer
mutant: turns-by-place
options: { policy: round-robin, virtual-nodes: 100, bound: 150, check: 100ms, dead-after: 350ms, time-out: 800ms, tries: 3 }
nodes: { balancer: [balancer], worker: [worker1, worker2, worker3] }
clients: { names: [c1], target: any, role: balancer, try: 3s, timeout: 3s, retry: false }
workload:
  requests: { operations: 80, within: 5s, cost: 5ms..20ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: in turn }
seed: 2
heal: 200ms
faults:
  - { name: crash-1.1, crash: worker3, at: 100ms, for: 3ms }
plan:
  - { id: o7, client: c1, at: 100ms, f: request, cost: 1 }
  - { id: o8, client: c1, at: 100ms, f: request, cost: 1 }
