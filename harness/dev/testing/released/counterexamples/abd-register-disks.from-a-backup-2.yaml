# linearizable is violated: process 0, "read -> null" in [200.000 ms, 206.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 1); the longest linearizable prefix ends before it.
format: 1
description: "a register bears disks that fail, but no replica that forgets"
protocol: abd-register
options: { ask-again: 50ms }
nodes: [n5]
clients: { names: [c1], target: any, try: 500ms, timeout: 600ms, retry: false }
workload:
  register: { operations: 80, within: 5s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable]
expect: { violation: linearizable }
seed: 2
heal: 206.001ms
faults:
  - { name: falls.1, old-disk: n5, age: 10ms, beyond: true, at: 50ms, for: 1ms }
plan:
  - { id: o1, client: c1, at: 40ms, f: write, value: 1 }
  - { id: o3, client: c1, at: 200ms, f: read }
