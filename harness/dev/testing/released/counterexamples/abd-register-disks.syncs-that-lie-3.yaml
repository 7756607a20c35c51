# linearizable is violated: process 0, "read -> null" in [488.770 ms, 494.770 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 1); the longest linearizable prefix ends before it.
format: 1
description: "a register bears disks that fail, but no replica that forgets"
protocol: abd-register
options: { ask-again: 50ms }
nodes: [n3]
clients: { names: [c1], target: any, try: 500ms, timeout: 600ms, retry: false }
workload:
  register: { operations: 80, within: 5s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable]
expect: { violation: linearizable }
seed: 3
heal: 494.771ms
faults:
  - { name: lost-sync-1, lost-sync: n3, beyond: true, at: 0s }
  - { name: falls.7, crash: n3, at: 100ms, for: 1ms }
plan:
  - { id: o1, client: c1, at: 70ms, f: write, value: 1 }
  - { id: o5, client: c1, at: 488.77ms, f: read }
