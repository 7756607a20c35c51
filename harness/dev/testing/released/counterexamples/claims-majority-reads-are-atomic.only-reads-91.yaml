# linearizable is violated: process 1, "read -> null" in [1341.775 ms, 1395.153 ms], but no order of the 1 operation around it explains it (the state there can only be 14); the longest linearizable prefix ends before it.
format: 1
description: "a register on five replicas, read and written by majorities"
protocol: abd-register
mutant: no-write-back
options: { ask-again: 50ms }
nodes: [n1, n2, n3, n4, n5]
clients: { names: [c2, c3], target: any, try: 500ms, timeout: 600ms, retry: false }
workload:
  register: { operations: 60, within: 4s, mix: { read: 2, write: 1, cas: 0 }, values: unique }
network: { latency: { heavy-tail: { min: 1ms, median: 8ms, max: 400ms } }, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 91
heal: 1.395154s
faults:
  - { name: fate.35, loss: [n2 -> n1, n2 -> n4], share: 100%, before: { send: store, by: n2, nth: 1 }, for: 1ms }
  - { name: loss-1, loss: n2, direction: in, clients: keep, share: 10%, at: 1s }
  - { name: crash-1.6, crash: n2, cut: { handler: message ack, after: 6 }, at: 1s, for: 1ms }
plan:
  - { id: o14, client: c2, at: 1.1s, f: write, value: 14 }
  - { id: o16, client: c3, at: 1.26s, f: read }
  - { id: o17, client: c3, at: 1.341775s, f: read }
