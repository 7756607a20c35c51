# records-kept is violated: lost: c1 added 15 and was acknowledged, but c2's "read -> [1,2,6]" lacks it.
format: 12
edition: 15
violated: records-kept
description: fjall-308-aimed
app: "./engine.app.ts"
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 40, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 32
ending: quiet-first
watch: short
heal: 1.07s
faults:
  - { name: full-disk-1, full-disk: db, at: 274.041ms, for: 150ms }
  - { name: kill-1, kill: db, between: handlers, at: 870ms, for: 10ms }
plan:
  - { id: o1, client: c1, at: 90.843ms, f: append, value: 1 }
  - { id: o2, client: c1, at: 99.996ms, f: append, value: 2 }
  - { id: o3, client: c2, at: 114.331ms, f: read }
  - { id: o4, client: c1, at: 144.457ms, f: read }
  - { id: o5, client: c2, at: 162.507ms, f: read }
  - { id: o6, client: c2, at: 206.743ms, f: append, value: 6 }
  - { id: o7, client: c2, at: 208.54ms, f: read }
  - { id: o8, client: c3, at: 209.316ms, f: read }
  - { id: o9, client: c1, at: 228.146ms, f: read }
  - { id: o10, client: c1, at: 285.945ms, f: append, value: 10 }
  - { id: o11, client: c1, at: 294.079ms, f: read }
  - { id: o12, client: c1, at: 311.93ms, f: read }
  - { id: o13, client: c1, at: 316.531ms, f: read }
  - { id: o14, client: c2, at: 357.955ms, f: read }
  - { id: o15, client: c1, at: 443.19ms, f: append, value: 15 }
  - { id: o16, client: c2, at: 512.33ms, f: append, value: 16 }
  - { id: o17, client: c1, at: 543.527ms, f: append, value: 17 }
  - { id: o18, client: c2, at: 547.101ms, f: read }
  - { id: o19, client: c3, at: 548.636ms, f: read }
  - { id: o20, client: c3, at: 567.327ms, f: read }
  - { id: o21, client: c3, at: 576.454ms, f: read }
  - { id: o22, client: c2, at: 583.989ms, f: read }
  - { id: o23, client: c2, at: 587.048ms, f: read }
  - { id: o24, client: c1, at: 614.699ms, f: read }
  - { id: o25, client: c2, at: 634.024ms, f: read }
  - { id: o26, client: c1, at: 638.598ms, f: read }
  - { id: o27, client: c2, at: 640.044ms, f: append, value: 27 }
  - { id: o28, client: c3, at: 661.15ms, f: append, value: 28 }
  - { id: o29, client: c2, at: 675.589ms, f: read }
  - { id: o30, client: c1, at: 684.421ms, f: append, value: 30 }
  - { id: o31, client: c1, at: 725.796ms, f: append, value: 31 }
  - { id: o32, client: c1, at: 732.468ms, f: append, value: 32 }
  - { id: o33, client: c1, at: 774.795ms, f: append, value: 33 }
  - { id: o34, client: c3, at: 821.382ms, f: append, value: 34 }
  - { id: o35, client: c2, at: 823.684ms, f: read }
  - { id: o36, client: c2, at: 832.768ms, f: read }
  - { id: o37, client: c1, at: 847.417ms, f: read }
  - { id: o38, client: c2, at: 891.156ms, f: read }
  - { id: o39, client: c1, at: 951.043ms, f: read }
  - { id: o40, client: c2, at: 989.632ms, f: append, value: 40 }
