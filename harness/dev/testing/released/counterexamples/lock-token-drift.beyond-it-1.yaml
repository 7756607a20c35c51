# mutual-exclusion is violated: c1 (c1#1.1) has held the lock in what it takes for its time, and c2 (c2#1.1) has taken it meanwhile.
format: 1
description: "a lease is as good as the clocks that count it; to a client whose watch is slow it lasts longer than to the coordinator"
protocol: lock-token
options: { fencing: true, longest-lease: 1s, reign: 300ms, heartbeat: 60ms, election-timeout: 350ms..700ms, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server1], resource: 0 }
clients: { names: [c1, c2], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 10s, lease: 1s, hold: 700ms..900ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 17000052
heal: 2.760287s
faults:
  - { name: slow-client, clock-drift: c1, by: -30%, at: 0s }
plan:
  - { id: o4, client: c1, at: 1.58s, f: use, lease: 1000, hold: 822, write: resource, value: 1 }
  - { id: o5, client: c2, at: 2s, f: use, lease: 1000, hold: 0, write: resource, value: 2 }
