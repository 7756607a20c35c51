# watches is violated: gap: The watch c1's "watch #1 from revision 4 -> ok" got revision 5 in c1's "poll #1 -> 5", but never revision 4, the deletion of k1, which c1's "delete k1 -> revision 4" shows.
format: 12
edition: 15
violated: watches
description: etcd-19179-aimed
app: "./etcd.app.ts"
program-hash: "sha256:12d30d8b3fe08bcf"
nodes: [etcd]
clients: { names: [c1], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  watch: { operations: 5, within: 1s, keys: 3, mix: { put: 4, delete: 2, watch: 1, poll: 4 } }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [watches, invariants]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 5s
faults:
  - { name: kill-1, kill: etcd, between: handlers, when: { reply: ok, nth: 1, from: 2s, delay: 2ms }, for: 100ms }
plan:
  - { id: o1, client: c1, at: 1.5s, f: put, key: k1, value: 1 }
  - { id: o2, client: c1, at: 1.6s, f: put, key: k1, value: 2 }
  - { id: o3, client: c1, at: 1.7s, f: delete, key: k1 }
  - { id: m1, client: c1, at: 2s, f: compact, maintenance: true }
  - { id: o4, client: c1, at: 4s, f: watch, start: 0, progress: false }
  - { id: o5, client: c1, at: 4.2s, f: put, key: k2, value: 5 }
  - { id: o6, client: c1, at: 4.6s, f: poll, progress: false }
