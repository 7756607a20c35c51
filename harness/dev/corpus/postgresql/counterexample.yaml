# serializable is violated: G2-item: c1's "txn append k2 20, read k1 -> k1 = []" comes before c2's "txn read k2, append k1 30 -> k2 = []", because c1's txn read k1 = [], without the 30 that c2's txn appended. c2's txn comes before c1's txn, because c2's txn read k2 = [], without the 20 that c1's txn appended.
format: 12
edition: 15
violated: serializable
description: postgresql-aimed
app: "./postgresql.app.ts"
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  list-append: { operations: 5, within: 2s, keys: 3, steps: 4 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [serializable]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 4s
faults:
  - { name: slow-link-1, slow-link: c1 -> db, extra: 200ms, at: 1.9s, for: 2s }
plan:
  - { id: o1, client: c1, at: 1.5s, f: txn, value: [[r, k3, null]] }
  - { id: o2, client: c1, at: 2s, f: txn, value: [[append, k2, 20], [r, k1, null]] }
  - { id: o3, client: c2, at: 2.42s, f: txn, value: [[r, k2, null], [append, k1, 30]] }
  - { id: o4, client: c3, at: 2.51s, f: txn, value: [[append, k1, 40]] }
  - { id: o5, client: c2, at: 3.5s, f: txn, value: [[r, k1, null], [r, k2, null]] }
