# linearizable is violated: process c1, "read -> 5" in [1458.000 ms, 1464.000 ms]: the operations before it cannot produce that result (the state then is 4).
format: 3
description: "a job counts once even if two workers complete it, because the first one was only paused"
app: "../../../../../scenarios/apps/jobs/jobs.app.ts"
nodes: { queue: [queue], worker: [worker1] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  counter: { operations: 10, within: 1500ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 4
heal: 1.416s
faults:
  - { name: pause-1.3, pause: worker1, before: { send: POST /done, by: worker1, nth: 1 }, for: 190ms }
plan:
  - { id: o8, client: c1, at: 1.16s, f: add, value: 1 }
