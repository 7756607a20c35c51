# load is given back is violated: balancer counts 1 request at worker1, but waits for 0.
format: 1
description: "the balancers of the articles look after nobody, so one crash, or one answer, is enough"
protocol: load-balancer
mutant: seed-article
options: { policy: least-connections, virtual-nodes: 100, bound: 150, check: 100ms, dead-after: 350ms, time-out: 800ms, tries: 3 }
nodes: { balancer: [balancer], worker: [worker1] }
clients: { names: [c1], target: any, role: balancer, try: 3s, timeout: 3s, retry: false }
workload:
  requests: { operations: 40, within: 5s, cost: 5ms..60ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: load is given back }
seed: 1
heal: 10ms
faults: []
plan: []
