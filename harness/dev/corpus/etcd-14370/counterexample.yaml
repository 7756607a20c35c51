# only-grows seen.revision is violated: c1 recorded "seen" { revision: 8 } at 1223 ms, and then c1 recorded "seen" { revision: 7 } at 1695 ms.
format: 12
edition: 15
violated: only-grows seen.revision
description: "etcd is linearizable, and its revisions are consistent, under every fault that it tolerates"
app: "./etcd.app.ts"
program-hash: "sha256:728722faeb023b8f"
nodes: [etcd]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  lin-kv: { operations: 40, within: 1s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
  - { never: key-outlives-lease }
expect: valid
seed: 5
ending: requests-first
watch: short
heal: 1.37s
faults:
  - { name: fate.1, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: end, by: etcd, nth: 3 }, for: 1us }
  - { name: fate.10, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.11, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 2 }, for: 1us }
  - { name: fate.12, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: end, by: etcd, nth: 3 }, for: 1us }
  - { name: fate.13, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.14, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.15, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 15 }, for: 1us }
  - { name: fate.16, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: reset, by: etcd, nth: 7 }, for: 1us }
  - { name: fate.17, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: data, by: etcd, nth: 20 }, for: 1us }
  - { name: fate.18, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.19, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.2, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.20, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: end, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.21, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.22, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: data, by: etcd, nth: 55 }, for: 1us }
  - { name: fate.23, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 10 }, for: 1us }
  - { name: fate.24, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.25, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.26, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.27, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.28, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.29, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 5 }, for: 1us }
  - { name: fate.3, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: reset, by: etcd, nth: 7 }, for: 1us }
  - { name: fate.30, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: reset, by: etcd, nth: 2 }, for: 1us }
  - { name: fate.31, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: reset, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.32, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.33, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 13 }, for: 1us }
  - { name: fate.34, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: end, by: etcd, nth: 2 }, for: 1us }
  - { name: fate.35, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 5 }, for: 1us }
  - { name: fate.36, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: data, by: etcd, nth: 57 }, for: 1us }
  - { name: fate.37, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 15 }, for: 1us }
  - { name: fate.38, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.39, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: reset, by: etcd, nth: 4 }, for: 1us }
  - { name: fate.4, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 8 }, for: 1us }
  - { name: fate.40, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: data, by: etcd, nth: 47 }, for: 1us }
  - { name: fate.5, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 12 }, for: 1us }
  - { name: fate.6, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: keep-alive, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.7, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: connect, by: etcd, nth: 1 }, for: 1us }
  - { name: fate.8, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: ack, by: etcd, nth: 15 }, for: 1us }
  - { name: fate.9, bias: [etcd -> c1, etcd -> c2, etcd -> c3], toward: late, before: { send: accept, by: etcd, nth: 7 }, for: 1us }
  - { name: order.1, bias: etcd -> c3, toward: late, at: 370ms, for: 1s }
  - { name: power-cut-1, power-cut: etcd, between: handlers, when: { reply: ok, nth: 5, from: 670ms }, for: 10ms }
  - { name: slow-sync-1, slow-sync: etcd, extra: 100ms, at: 370ms }
plan:
  - { id: o1, client: c3, at: 387.216ms, f: cas, key: "y", from: 0, to: 1 }
  - { id: o2, client: c1, at: 392.284ms, f: cas, key: x, from: 0, to: 2 }
  - { id: o3, client: c2, at: 414.11ms, f: write, key: "y", value: 3 }
  - { id: o4, client: c2, at: 481.655ms, f: write, key: "y", value: 4 }
  - { id: o5, client: c2, at: 481.835ms, f: read, key: x }
  - { id: o6, client: c1, at: 483.902ms, f: write, key: x, value: 6 }
  - { id: o7, client: c2, at: 555.695ms, f: cas, key: x, from: 6, to: 7 }
  - { id: m1, client: c1, at: 555.695ms, f: compact, maintenance: true }
  - { id: o8, client: c2, at: 616.062ms, f: write, key: "y", value: 8 }
  - { id: o9, client: c2, at: 628.403ms, f: read, key: "y" }
  - { id: o10, client: c3, at: 674.962ms, f: cas, key: x, from: 7, to: 10 }
  - { id: o11, client: c1, at: 686.546ms, f: write, key: x, value: 11 }
  - { id: m2, client: c3, at: 686.546ms, f: delete-and-compact, maintenance: true }
  - { id: o12, client: c2, at: 706.316ms, f: read, key: "y" }
  - { id: o13, client: c3, at: 732.794ms, f: cas, key: x, from: 7, to: 13 }
  - { id: o14, client: c1, at: 733.736ms, f: cas, key: x, from: 7, to: 14 }
  - { id: m3, client: c2, at: 733.736ms, f: delete-and-compact, maintenance: true }
  - { id: o15, client: c1, at: 803.391ms, f: read, key: x }
  - { id: o16, client: c3, at: 853.207ms, f: cas, key: "y", from: 8, to: 16 }
  - { id: o17, client: c3, at: 881.545ms, f: read, key: x }
  - { id: o18, client: c2, at: 892.058ms, f: write, key: "y", value: 18 }
  - { id: m4, client: c3, at: 892.058ms, f: delete-and-compact, maintenance: true }
  - { id: o19, client: c2, at: 894.202ms, f: write, key: "y", value: 19 }
  - { id: m5, client: c3, at: 894.202ms, f: compact, maintenance: true }
  - { id: o20, client: c2, at: 928.86ms, f: read, key: "y" }
  - { id: o21, client: c1, at: 948.844ms, f: read, key: "y" }
  - { id: o22, client: c1, at: 973.221ms, f: cas, key: x, from: 11, to: 22 }
  - { id: m6, client: c3, at: 973.221ms, f: delete-and-compact, maintenance: true }
  - { id: o23, client: c2, at: 978.09ms, f: read, key: x }
  - { id: o24, client: c2, at: 1.004169s, f: read, key: "y" }
  - { id: m7, client: c2, at: 1.004169s, f: compact, maintenance: true }
  - { id: o25, client: c3, at: 1.006219s, f: read, key: "y" }
  - { id: o26, client: c2, at: 1.018453s, f: cas, key: x, from: 22, to: 26 }
  - { id: o27, client: c1, at: 1.043657s, f: cas, key: x, from: 26, to: 27 }
  - { id: o28, client: c3, at: 1.063077s, f: read, key: "y" }
  - { id: m8, client: c2, at: 1.063077s, f: delete-and-compact, maintenance: true }
  - { id: o29, client: c2, at: 1.155713s, f: write, key: "y", value: 29 }
  - { id: o30, client: c2, at: 1.158224s, f: read, key: x }
  - { id: o31, client: c2, at: 1.18788s, f: read, key: x }
  - { id: m9, client: c3, at: 1.18788s, f: delete-and-compact, maintenance: true }
  - { id: o32, client: c1, at: 1.188243s, f: write, key: x, value: 32 }
  - { id: m10, client: c2, at: 1.188243s, f: compact, maintenance: true }
  - { id: m11, client: c1, at: 1.188243s, f: delete-and-compact, maintenance: true }
  - { id: o33, client: c3, at: 1.190269s, f: read, key: "y" }
  - { id: o34, client: c3, at: 1.215603s, f: read, key: x }
  - { id: o35, client: c1, at: 1.248907s, f: read, key: "y" }
  - { id: m12, client: c2, at: 1.248907s, f: delete-and-compact, maintenance: true }
  - { id: o36, client: c2, at: 1.256323s, f: read, key: "y" }
  - { id: m13, client: c2, at: 1.256323s, f: delete-and-compact, maintenance: true }
  - { id: o37, client: c3, at: 1.258363s, f: read, key: "y" }
  - { id: m14, client: c1, at: 1.258363s, f: delete-and-compact, maintenance: true }
  - { id: o38, client: c2, at: 1.34389s, f: read, key: "y" }
  - { id: o39, client: c1, at: 1.345994s, f: cas, key: x, from: 32, to: 39 }
  - { id: o40, client: c3, at: 1.350502s, f: read, key: "y" }
