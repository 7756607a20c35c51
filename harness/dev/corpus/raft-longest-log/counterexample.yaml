# records-kept is violated: lost: c13 added 52 and was acknowledged, but c2's "read -> [4,3,9,6,10,8,16,19,14,20,17,21,23,25,30,31,37,38,39,46,6000006,6000011,6000002,6000004,6000009,6000014,6000007,6000013,6000012,6000005,6000008,6000001,6000010]" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-longest-log-aimed
app: "./raft.app.ts"
env: { BUG: raft-longest-log }
nodes: [n1, n2, n3]
clients: { names: [c1, c2, c3, c4, c5, c6, c7, c8, c9, c10, c11, c12, c13, c14, c16], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 100, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 24
ending: quiet-first
watch: short
heal: 1.306877s
faults:
  - { name: partition-1, partition: [[n3], [n1, n2]], at: 600ms, for: 750ms }
  - { name: kill-1, kill: [n1, n2, n3], between: any, at: 1.288698s, for: 10ms }
plan:
  - { id: o1, client: c12, at: 406.691ms, f: read }
  - { id: o2, client: c7, at: 413ms, f: read }
  - { id: o4, client: c3, at: 423.338ms, f: append, value: 4 }
  - { id: o6, client: c4, at: 424.963ms, f: append, value: 6 }
  - { id: o7, client: c5, at: 445.287ms, f: read }
  - { id: o8, client: c16, at: 452.73ms, f: append, value: 8 }
  - { id: o3, client: c7, at: 455.716ms, f: append, value: 3 }
  - { id: o9, client: c1, at: 459.445ms, f: append, value: 9 }
  - { id: o5, client: c7, at: 469.373ms, f: read }
  - { id: o10, client: c1, at: 476.716ms, f: append, value: 10 }
  - { id: o11, client: c14, at: 487.841ms, f: read }
  - { id: o12, client: c1, at: 502.431ms, f: read }
  - { id: o13, client: c8, at: 503.242ms, f: read }
  - { id: o14, client: c2, at: 520.193ms, f: append, value: 14 }
  - { id: o15, client: c11, at: 526.354ms, f: read }
  - { id: o16, client: c5, at: 526.957ms, f: append, value: 16 }
  - { id: o17, client: c6, at: 532.848ms, f: append, value: 17 }
  - { id: o19, client: c12, at: 545.397ms, f: append, value: 19 }
  - { id: o18, client: c2, at: 559.488ms, f: read }
  - { id: o20, client: c12, at: 561.158ms, f: append, value: 20 }
  - { id: o21, client: c5, at: 570.197ms, f: append, value: 21 }
  - { id: o23, client: c16, at: 576.739ms, f: append, value: 23 }
  - { id: o24, client: c12, at: 578.388ms, f: read }
  - { id: o25, client: c13, at: 614.075ms, f: append, value: 25 }
  - { id: o26, client: c14, at: 655.658ms, f: read }
  - { id: o30, client: c1, at: 690.029ms, f: append, value: 30 }
  - { id: o31, client: c11, at: 715.997ms, f: append, value: 31 }
  - { id: o32, client: c7, at: 718.992ms, f: read }
  - { id: o33, client: c6, at: 720.522ms, f: read }
  - { id: o34, client: c2, at: 722.064ms, f: read }
  - { id: o36, client: c4, at: 732.793ms, f: read }
  - { id: o37, client: c12, at: 737.332ms, f: append, value: 37 }
  - { id: o38, client: c8, at: 739.34ms, f: append, value: 38 }
  - { id: o39, client: c3, at: 760.587ms, f: append, value: 39 }
  - { id: o43, client: c5, at: 792.957ms, f: read }
  - { id: o44, client: c10, at: 813.535ms, f: read }
  - { id: o46, client: c9, at: 848.136ms, f: append, value: 46 }
  - { id: o54, client: c16, at: 933.731ms, f: read }
  - { id: o27, client: c13, at: 1.214075s, f: read }
  - { id: o28, client: c13, at: 1.230263s, f: read }
  - { id: o52, client: c13, at: 1.247991s, f: append, value: 52 }
  - { id: o41, client: c14, at: 1.255658s, f: read }
  - { id: o66, client: c13, at: 1.268445s, f: append, value: 66 }
  - { id: o45, client: c14, at: 1.271496s, f: append, value: 45 }
  - { id: o47, client: c14, at: 1.285555s, f: read }
  - { id: o78, client: c13, at: 1.287448s, f: append, value: 78 }
  - { id: o62, client: c1, at: 1.290029s, f: append, value: 62 }
