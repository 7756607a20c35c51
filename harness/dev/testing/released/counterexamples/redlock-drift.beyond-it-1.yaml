# mutual-exclusion is violated: c2 took the lock (c2#1.1), when c1 (c1#2.1) held it and had 194 ms of its lease left.
format: 1
description: "the stop-watches of a majority run faster than Redlock allows for, so that their leases end before the holder's"
protocol: redlock
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, restart-delay: 0s }
nodes: { redis: [redis1], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 20s, lease: 1s, hold: 800ms..950ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 1
heal: 3.2s
faults:
  - { name: fast, clock-drift: redis1, by: 30%, at: 0s }
plan:
  - { id: o1, client: c1, at: 1.6s, f: use, lease: 1000, hold: 809, write: resource, value: 1 }
  - { id: o2, client: c1, at: 2s, f: use, lease: 1000, hold: 896, write: resource, value: 2 }
