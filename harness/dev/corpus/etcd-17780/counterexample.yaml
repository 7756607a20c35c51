# only-grows seen.revision is violated: c1 recorded "seen" { revision: 3 } at 2015 ms, and then c1 recorded "seen" { revision: 1 } at 4003 ms.
format: 12
edition: 15
violated: only-grows seen.revision
description: etcd-17780-aimed
app: "./etcd.app.ts"
program-hash: "sha256:20246262bf6bde35"
nodes: [etcd]
clients: { names: [c1], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  lin-kv: { operations: 1, within: 1s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 3 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
invariants:
  - { only-grows: seen.revision }
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 5s
faults:
  - { name: kill-1, kill: etcd, between: handlers, when: { reply: ok, nth: 1, from: 2s, delay: 5ms }, for: 100ms }
plan:
  - { id: m1, client: c1, at: 2s, f: delete-and-compact, maintenance: true }
  - { id: o1, client: c1, at: 4s, f: read, key: x }
