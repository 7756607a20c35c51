# records-kept is violated: lost: c2 added 1 and was acknowledged, but c3's "read -> [1000003,12,13,15,16]" lacks it.
format: 12
edition: 15
violated: records-kept
description: leveldb-split-rename-general
app: "./compacting.app.ts"
env: { BUG: split-rename }
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 50, within: 2s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1002
ending: quiet-first
watch: short
heal: 943.618ms
faults:
  - { name: tolerated-power-cut-in-thread-delay.2, delay-thread: db, lines: ["gthr-default.h:911"], inside: power-cut, extra: 9.52ms, at: 466.403ms, for: 638.461ms }
  - { name: tolerated-power-cut-in-thread-delay.3, delay-thread: db, lines: [driver before fcntl], inside: power-cut, extra: 11.63ms, at: 900.844ms, for: 403.122ms }
plan:
  - { id: o1, client: c2, at: 39.318ms, f: append, value: 1 }
  - { id: o2, client: c1, at: 89.469ms, f: append, value: 2 }
  - { id: o3, client: c1, at: 109.843ms, f: read }
  - { id: o4, client: c2, at: 131.692ms, f: read }
  - { id: o5, client: c1, at: 155.842ms, f: read }
  - { id: o10, client: c3, at: 369.851ms, f: append, value: 10 }
  - { id: o6, client: c2, at: 388.126ms, f: append, value: 6 }
  - { id: o8, client: c2, at: 403.146ms, f: read }
  - { id: o9, client: c2, at: 408.884ms, f: read }
  - { id: o7, client: c1, at: 411.399ms, f: read }
  - { id: m1, client: c2, at: 413.619ms, f: compact, maintenance: true }
  - { id: o11, client: c1, at: 492.177ms, f: read }
  - { id: o12, client: c3, at: 523.749ms, f: append, value: 12 }
  - { id: o13, client: c2, at: 582.761ms, f: append, value: 13 }
  - { id: o14, client: c1, at: 589.625ms, f: read }
  - { id: o15, client: c1, at: 608.684ms, f: append, value: 15 }
  - { id: o16, client: c3, at: 616.705ms, f: append, value: 16 }
  - { id: o17, client: c2, at: 641.483ms, f: read }
  - { id: o18, client: c2, at: 654.041ms, f: read }
  - { id: o19, client: c1, at: 661.325ms, f: read }
  - { id: m2, client: c3, at: 661.325ms, f: compact, maintenance: true }
  - { id: o21, client: c2, at: 764.685ms, f: append, value: 21 }
  - { id: o20, client: c1, at: 918.335ms, f: append, value: 20 }
