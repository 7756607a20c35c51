# records-kept is violated: lost: c3 added 33 and was acknowledged, but c1's "read -> [2,12,13,16,25,26,28,29,30,31,4000001]" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-eager-truncation-aimed
app: "./raft.app.ts"
env: { BUG: raft-eager-truncation }
nodes: [n1, n2, n3]
clients: { names: [c1, c2, c3], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 100, within: 2s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 1.686085s
faults:
  - { name: kill-1, kill: [n1, n2, n3], between: handlers, at: 1.4s, for: 1ms }
  - { name: kill-2, kill: [n1, n2, n3], between: any, at: 1.65394s, for: 1ms }
plan:
  - { id: o2, client: c1, at: 489.126ms, f: append, value: 2 }
  - { id: o3, client: c3, at: 505.496ms, f: read }
  - { id: o5, client: c1, at: 534.58ms, f: read }
  - { id: o6, client: c2, at: 538.07ms, f: read }
  - { id: o4, client: c3, at: 555.49ms, f: read }
  - { id: o7, client: c3, at: 572.184ms, f: read }
  - { id: o8, client: c2, at: 604.53ms, f: read }
  - { id: o10, client: c2, at: 659.285ms, f: read }
  - { id: o11, client: c1, at: 676.926ms, f: read }
  - { id: o12, client: c3, at: 695.548ms, f: append, value: 12 }
  - { id: o13, client: c2, at: 703.999ms, f: append, value: 13 }
  - { id: o15, client: c1, at: 791.848ms, f: read }
  - { id: o16, client: c3, at: 843.215ms, f: append, value: 16 }
  - { id: o17, client: c1, at: 860.963ms, f: read }
  - { id: o18, client: c2, at: 869.272ms, f: read }
  - { id: o19, client: c2, at: 886.986ms, f: read }
  - { id: o20, client: c1, at: 909.004ms, f: read }
  - { id: o25, client: c1, at: 1.015204s, f: append, value: 25 }
  - { id: o26, client: c1, at: 1.029858s, f: append, value: 26 }
  - { id: o28, client: c1, at: 1.070482s, f: append, value: 28 }
  - { id: o29, client: c2, at: 1.088567s, f: append, value: 29 }
  - { id: o30, client: c1, at: 1.1163s, f: append, value: 30 }
  - { id: o31, client: c3, at: 1.143313s, f: append, value: 31 }
  - { id: o33, client: c3, at: 1.17596s, f: append, value: 33 }
  - { id: o34, client: c3, at: 1.224793s, f: read }
  - { id: o35, client: c2, at: 1.243372s, f: append, value: 35 }
  - { id: o46, client: c1, at: 1.379619s, f: read }
  - { id: o47, client: c2, at: 1.387093s, f: append, value: 47 }
  - { id: o48, client: c3, at: 1.413402s, f: append, value: 48 }
  - { id: o49, client: c2, at: 1.505057s, f: read }
  - { id: o50, client: c1, at: 1.534006s, f: read }
  - { id: o54, client: c3, at: 1.587066s, f: read }
  - { id: o55, client: c2, at: 1.594779s, f: append, value: 55 }
  - { id: o52, client: c1, at: 1.615336s, f: append, value: 52 }
