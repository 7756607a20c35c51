# records-kept is violated: lost: c1 added 54 and was acknowledged, but c4's "read -> [2,3,7,9,8,10,16,17,18,22,24,26,1000004]" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-forgotten-term-aimed
app: "./raft.app.ts"
env: { BUG: raft-forgotten-term }
nodes: [n1, n2, n3]
clients: { names: [c1, c2, c3, c4], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 60, within: 3s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 5
ending: requests-first
watch: short
heal: 3.355942s
faults:
  - { name: kill-1.1, kill: [n1, n2, n3], between: handlers, at: 1.122506s, for: 10ms }
  - { name: partition-1.1, partition: [[n3], [n1, n2]], at: 1.141311s, for: 500ms }
  - { name: kill-1.2, kill: [n1, n2, n3], between: any, at: 1.852904s, for: 10ms }
  - { name: partition-1.2, partition: [[n2], [n1, n3]], at: 1.924488s, for: 500ms }
  - { name: kill-1.3, kill: [n1, n2, n3], between: any, at: 2.632792s, for: 10ms }
  - { name: partition-1.3, partition: [[n1], [n2, n3]], at: 2.81329s, for: 500ms }
plan:
  - { id: o1, client: c1, at: 580.34ms, f: read }
  - { id: o2, client: c4, at: 595.873ms, f: append, value: 2 }
  - { id: o3, client: c2, at: 601.887ms, f: append, value: 3 }
  - { id: o4, client: c1, at: 608.431ms, f: read }
  - { id: o5, client: c2, at: 722.83ms, f: read }
  - { id: o6, client: c1, at: 842.235ms, f: read }
  - { id: o7, client: c4, at: 1.032321s, f: append, value: 7 }
  - { id: o8, client: c3, at: 1.036483s, f: append, value: 8 }
  - { id: o9, client: c1, at: 1.051745s, f: append, value: 9 }
  - { id: o10, client: c1, at: 1.114113s, f: append, value: 10 }
  - { id: o11, client: c2, at: 1.145714s, f: read }
  - { id: o12, client: c1, at: 1.176481s, f: read }
  - { id: o13, client: c4, at: 1.218768s, f: append, value: 13 }
  - { id: o14, client: c1, at: 1.263815s, f: read }
  - { id: o15, client: c3, at: 1.279973s, f: append, value: 15 }
  - { id: o16, client: c3, at: 1.373247s, f: append, value: 16 }
  - { id: o17, client: c4, at: 1.390791s, f: append, value: 17 }
  - { id: o18, client: c3, at: 1.446205s, f: append, value: 18 }
  - { id: o19, client: c3, at: 1.508721s, f: read }
  - { id: o20, client: c1, at: 1.524117s, f: read }
  - { id: o21, client: c3, at: 1.600846s, f: read }
  - { id: o22, client: c4, at: 1.616771s, f: append, value: 22 }
  - { id: o23, client: c4, at: 1.671493s, f: read }
  - { id: o24, client: c1, at: 1.718515s, f: append, value: 24 }
  - { id: o25, client: c3, at: 1.723648s, f: read }
  - { id: o26, client: c4, at: 1.819978s, f: append, value: 26 }
  - { id: o27, client: c4, at: 1.843648s, f: read }
  - { id: o28, client: c2, at: 1.87823s, f: read }
  - { id: o29, client: c3, at: 1.893705s, f: read }
  - { id: o46, client: c3, at: 2.909849s, f: read }
  - { id: o50, client: c1, at: 2.936503s, f: read }
  - { id: o48, client: c3, at: 2.977536s, f: read }
  - { id: o51, client: c1, at: 2.997473s, f: read }
  - { id: o49, client: c3, at: 2.999841s, f: read }
  - { id: o52, client: c2, at: 3.009156s, f: read }
  - { id: o53, client: c3, at: 3.070258s, f: append, value: 53 }
  - { id: o54, client: c1, at: 3.074901s, f: append, value: 54 }
  - { id: o55, client: c3, at: 3.133362s, f: read }
  - { id: o56, client: c3, at: 3.179893s, f: read }
  - { id: o57, client: c2, at: 3.220621s, f: append, value: 57 }
