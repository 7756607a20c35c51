# mutual-exclusion is violated: c2 took the lock (c2#2.1), when c1 (c1#7.1) held it and had 1832 ms of its lease left.
format: 1
description: "a client sleeps while the grants of a majority are on their way to it, and wakes up when the next client has the lock"
protocol: redlock
mutant: lease-counted-from-the-answer
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, restart-delay: 0s }
nodes: { redis: [redis3], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 30s, lease: 2s, hold: 100ms..1s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 5
heal: 13s
faults:
  - { name: nap, pause: c1, when: { receive: set-nx, by: redis3, nth: 8 }, for: 1.876s }
plan:
  - { id: o1, client: c1, at: 1s, f: use, lease: 2000, hold: 0, write: resource, value: 1 }
  - { id: o2, client: c2, at: 3s, f: use, lease: 2000, hold: 0, write: resource, value: 2 }
  - { id: o3, client: c1, at: 4s, f: use, lease: 2000, hold: 0, write: resource, value: 3 }
  - { id: o4, client: c1, at: 5s, f: use, lease: 2000, hold: 0, write: resource, value: 4 }
  - { id: o6, client: c1, at: 5.7s, f: use, lease: 2000, hold: 0, write: resource, value: 5 }
  - { id: o5, client: c1, at: 6s, f: use, lease: 2000, hold: 0, write: resource, value: 6 }
  - { id: o7, client: c1, at: 9s, f: use, lease: 2000, hold: 0, write: resource, value: 7 }
  - { id: o8, client: c1, at: 11s, f: use, lease: 2000, hold: 300, write: resource, value: 8 }
