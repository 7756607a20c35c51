# records-prefix is violated: hole: c1's "append 1 -> ok" added 1 and was acknowledged, but c1's "read -> [5,6,2000001]" lacks it, whereas 5, which c1's "append 5 -> ok" added later, survived the same restart.
format: 12
edition: 15
violated: records-prefix
description: lost-tail-or-hole-aimed
app: "./store.app.ts"
env: { STORE: segments, BUG: lost-tail-or-hole }
nodes: [db]
clients: { names: [c1], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 50, within: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-prefix]
expect: valid
seed: 961647968
ending: requests-first
watch: short
heal: 804.073ms
faults:
  - { name: power-cut-1, power-cut: db, between: any, at: 700ms, for: 1ms }
plan:
  - { id: o23, client: c1, at: 360.812ms, f: append, value: 1 }
  - { id: o24, client: c1, at: 373.645ms, f: append, value: 2 }
  - { id: o26, client: c1, at: 429.377ms, f: append, value: 3 }
  - { id: o29, client: c1, at: 519.885ms, f: append, value: 4 }
  - { id: o30, client: c1, at: 528.192ms, f: append, value: 5 }
  - { id: o36, client: c1, at: 646.641ms, f: append, value: 6 }
  - { id: o37, client: c1, at: 656.314ms, f: append, value: 7 }
