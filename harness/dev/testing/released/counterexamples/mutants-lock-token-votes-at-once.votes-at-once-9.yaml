# mutual-exclusion is violated: c1 took the lock (c1#1.1), when c3 (c3#2.1) held it and had 93 ms of its lease left.
format: 1
description: "a server that has restarted must keep what it had promised the coordinator before, though no disk says so"
protocol: lock-token
mutant: votes-at-once
options: { fencing: true, longest-lease: 600ms, reign: 600ms, heartbeat: 60ms, election-timeout: 200ms..400ms, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server1, server2, server3], resource: 0 }
clients: { names: [c1, c3], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 40, within: 10s, lease: 600ms, hold: 200ms..550ms, write: resource }
network: { latency: 6ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [invariants]
expect: { violation: mutual-exclusion }
seed: 9
heal: 2.157547s
faults:
  - { name: apart, hold: server1 -> server2, at: 0s, for: 1.751s }
  - { name: apart-too, hold: server2 -> server1, at: 0s, for: 1.9s }
  - { name: fate.13, slow-lane: server3 -> server1, share: 50%, extra: 50ms, before: { send: promised, by: server3, nth: 2 }, for: 1ms }
  - { name: late-news.22, hold: server3 -> server1, before: { send: elsewhere, by: server2, nth: 2 }, for: 520ms }
  - { name: blink.5, crash: server3, at: 1.5s, for: 1ms }
  - { name: late-news.4, hold: server3 -> server1, at: 1.6s, for: 88ms }
plan:
  - { id: o1, client: c3, at: 41ms, f: use, lease: 600, hold: 283, write: resource, value: 1 }
  - { id: o2, client: c3, at: 1s, f: use, lease: 600, hold: 516, write: resource, value: 2 }
