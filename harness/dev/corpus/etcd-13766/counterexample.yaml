# agree change.what per revision is violated: c2 recorded "change" { revision: 10, what: "2 to 22" } at 3880 ms, and then c1 recorded "change" { revision: 10, what: "1 to 24" } at 4512 ms.
format: 12
edition: 15
violated: agree change.what per revision
description: "etcd is linearizable, and its revisions are consistent, under every fault that it tolerates"
app: "./no-maintenance.app.ts"
program-hash: "sha256:8e7bc8ce6f19e524"
nodes: [etcd1, etcd2, etcd3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  lin-kv: { operations: 60, within: 3s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
  - { never: key-outlives-lease }
expect: valid
seed: 10
ending: quiet-first
watch: short
heal: 5.88s
faults:
  - { name: delay-goroutine-1, delay-thread: etcd1, lines: ["mvcc/kvstore_txn.go:79"], inside: kill, extra: 300ms, at: 3.88s, for: 1s }
plan:
  - { id: o1, client: c1, at: 2.966752s, f: read, key: "y" }
  - { id: o2, client: c3, at: 3.005805s, f: read, key: x }
  - { id: o3, client: c3, at: 3.019333s, f: read, key: "y" }
  - { id: o4, client: c2, at: 3.134357s, f: read, key: x }
  - { id: o5, client: c1, at: 3.145876s, f: read, key: x }
  - { id: o6, client: c3, at: 3.167595s, f: cas, key: "y", from: 0, to: 6 }
  - { id: o7, client: c2, at: 3.188905s, f: cas, key: x, from: 0, to: 7 }
  - { id: o8, client: c1, at: 3.264446s, f: read, key: "y" }
  - { id: o9, client: c1, at: 3.353402s, f: cas, key: x, from: 0, to: 9 }
  - { id: o10, client: c3, at: 3.392541s, f: write, key: x, value: 10 }
  - { id: o11, client: c2, at: 3.413016s, f: write, key: x, value: 11 }
  - { id: o12, client: c3, at: 3.483231s, f: read, key: x }
  - { id: o13, client: c3, at: 3.483536s, f: read, key: x }
  - { id: o14, client: c1, at: 3.509698s, f: write, key: "y", value: 14 }
  - { id: o15, client: c1, at: 3.597063s, f: write, key: "y", value: 15 }
  - { id: o16, client: c1, at: 3.623051s, f: read, key: "y" }
  - { id: o17, client: c2, at: 3.627742s, f: write, key: "y", value: 17 }
  - { id: o18, client: c3, at: 3.650419s, f: cas, key: x, from: 7, to: 18 }
  - { id: o19, client: c1, at: 3.674757s, f: write, key: x, value: 19 }
  - { id: o20, client: c2, at: 3.785583s, f: cas, key: x, from: 19, to: 20 }
  - { id: o21, client: c2, at: 3.82105s, f: write, key: x, value: 21 }
  - { id: o22, client: c2, at: 3.869137s, f: cas, key: "y", from: 17, to: 22 }
  - { id: o23, client: c2, at: 3.969889s, f: cas, key: "y", from: 22, to: 23 }
  - { id: o24, client: c2, at: 4.004466s, f: write, key: x, value: 24 }
  - { id: o25, client: c2, at: 4.052447s, f: read, key: x }
  - { id: o26, client: c3, at: 4.104081s, f: read, key: "y" }
  - { id: o27, client: c3, at: 4.15224s, f: write, key: "y", value: 27 }
  - { id: o28, client: c3, at: 4.258951s, f: read, key: "y" }
  - { id: o29, client: c3, at: 4.30121s, f: read, key: "y" }
  - { id: o30, client: c3, at: 4.318923s, f: cas, key: "y", from: 27, to: 30 }
  - { id: o31, client: c3, at: 4.363007s, f: cas, key: "y", from: 30, to: 31 }
  - { id: o32, client: c3, at: 4.433836s, f: read, key: "y" }
  - { id: o33, client: c1, at: 4.49438s, f: read, key: x }
  - { id: o34, client: c1, at: 4.534137s, f: read, key: "y" }
  - { id: o35, client: c2, at: 4.584218s, f: read, key: x }
  - { id: o36, client: c2, at: 4.62846s, f: read, key: "y" }
  - { id: o37, client: c2, at: 4.662443s, f: cas, key: x, from: 24, to: 37 }
  - { id: o38, client: c3, at: 4.731458s, f: read, key: x }
  - { id: o39, client: c3, at: 4.746055s, f: write, key: "y", value: 39 }
  - { id: o40, client: c2, at: 4.819742s, f: read, key: x }
  - { id: o41, client: c1, at: 4.850595s, f: read, key: x }
  - { id: o42, client: c1, at: 4.891518s, f: read, key: x }
  - { id: o43, client: c3, at: 4.916042s, f: write, key: x, value: 43 }
  - { id: o44, client: c3, at: 4.99032s, f: cas, key: x, from: 43, to: 44 }
  - { id: o45, client: c2, at: 4.991019s, f: read, key: x }
  - { id: o46, client: c1, at: 5.038813s, f: read, key: "y" }
  - { id: o47, client: c2, at: 5.061727s, f: write, key: x, value: 47 }
  - { id: o48, client: c1, at: 5.135706s, f: cas, key: x, from: 47, to: 48 }
  - { id: o49, client: c2, at: 5.151229s, f: read, key: x }
  - { id: o50, client: c2, at: 5.15401s, f: write, key: "y", value: 50 }
  - { id: o51, client: c2, at: 5.172195s, f: cas, key: "y", from: 50, to: 51 }
  - { id: o52, client: c1, at: 5.209101s, f: cas, key: x, from: 43, to: 52 }
  - { id: o53, client: c1, at: 5.254634s, f: write, key: x, value: 53 }
  - { id: o54, client: c3, at: 5.31748s, f: cas, key: x, from: 53, to: 54 }
  - { id: o55, client: c2, at: 5.392289s, f: read, key: x }
  - { id: o56, client: c2, at: 5.403315s, f: read, key: "y" }
  - { id: o57, client: c3, at: 5.611246s, f: cas, key: x, from: 0, to: 57 }
  - { id: o58, client: c1, at: 5.625927s, f: read, key: x }
  - { id: o59, client: c1, at: 5.62877s, f: read, key: "y" }
  - { id: o60, client: c1, at: 5.642773s, f: cas, key: x, from: 54, to: 60 }
