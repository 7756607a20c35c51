# watches is violated: gap: The watch c1's "watch #1 from revision 3 -> ok" got revision 4 in c1's "poll #1 -> 4", but never revision 3, the deletion of k1, which c1's "delete k1 -> revision 3" shows.
format: 12
edition: 15
violated: watches
description: a watch starts at a deletion up to which the history was compacted
app: "./small-segments.app.ts"
program-hash: "sha256:4c8ee410952b6a52"
nodes: [etcd1, etcd2, etcd3]
clients: { names: [c1], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  watch: { operations: 6, within: 2s, keys: 3, mix: { put: 4, delete: 2, watch: 1, poll: 4 } }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [watches, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 5s
faults: []
plan:
  - { id: o1, client: c1, at: 3s, f: put, key: k1, value: 1 }
  - { id: o2, client: c1, at: 3.1s, f: delete, key: k1 }
  - { id: m1, client: c1, at: 3.2s, f: compact, maintenance: true }
  - { id: o3, client: c1, at: 3.7s, f: put, key: k2, value: 2 }
  - { id: o4, client: c1, at: 3.8s, f: watch, start: 1, progress: false }
  - { id: o5, client: c1, at: 4.3s, f: poll, progress: false }
