# answered once is violated: balancer answered c2#1 a second time.
format: 1
description: "a worker is late, and its request is tried at another one"
protocol: load-balancer
mutant: answers-twice
options: { policy: least-connections, virtual-nodes: 100, bound: 150, check: 100ms, dead-after: 350ms, time-out: 800ms, tries: 3 }
nodes: { balancer: [balancer], worker: [worker1, worker2] }
clients: { names: [c1, c2], target: any, role: balancer, try: 3s, timeout: 3s, retry: false }
workload:
  requests: { operations: 60, within: 5s, cost: 5ms..120ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: answered once }
seed: 2
heal: 507.001ms
faults:
  - { name: pause-1.2, pause: worker2, at: 200ms, for: 300ms }
plan:
  - { id: o11, client: c1, at: 400ms, f: request, cost: 1 }
  - { id: o12, client: c2, at: 400ms, f: request, cost: 1 }
