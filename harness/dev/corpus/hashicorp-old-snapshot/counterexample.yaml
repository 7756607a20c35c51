# liveness is violated: c1 (asking n0: read x), c2 (asking n1: read x), c3 (asking n2: read x), c4 (asking n0: read x), c5 (asking n1: read x), c6 (asking n2: read x), c7 (asking n0: read x), c8 (asking n1: read x), c9 (asking n2: read x), c10 (asking n0: read x), c11 (asking n1: read x), c12 (asking n2: read x) were not answered within 10s after everything had healed at 9s
format: 12
edition: 15
violated: liveness
description: a leader that has forgotten its commit index sends its older snapshot to two followers with uncommitted entries
program: "./hashicorp"
program-hash: "sha256:19f11d677be2e785"
nodes: [n0, n1, n2]
clients: { names: [c1, c2, c3, c4, c5, c6, c7, c8, c9, c10, c11, c12], target: sticky, try: 300ms, timeout: 300ms, retry: false }
workload:
  lin-kv: { operations: 42, within: 4s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [linearizable]
expect: valid
seed: 1
ending: quiet-first
heal: 9s
faults:
  - { name: n0-leads, loss: [n1 -> n0, n1 -> n2, n2 -> n0, n2 -> n1], message: request_pre_vote, share: 100%, at: 0s, for: 1.5s }
  - { name: n2-lags, partition: n0 -> n2, at: 2.7s, for: 1.9s }
  - { name: n0-is-deposed, partition: n0 -> n1, at: 3s }
  - { name: n1-replicates-nothing, loss: [n1 -> n0, n1 -> n2], message: [append_entries, install_snapshot], share: 100%, at: 3s, for: 1.7s }
  - { name: n1-forgets-commits, power-cut: n1, between: handlers, at: 4.6s, for: 2.4s }
  - { name: slow-batches, slow-link: n0 -> n2, extra: 50ms, at: 4.6s, for: 2.4s }
  - { name: only-one-batch, partition: n2 -> n0, after: { receive: install_snapshot, by: n2, nth: 1, delay: 30ms } }
plan:
  - { id: o1, client: c1, at: 1.5s, f: write, key: x, value: 1 }
  - { id: o2, client: c2, at: 1.503s, f: write, key: x, value: 2 }
  - { id: o3, client: c3, at: 1.506s, f: write, key: x, value: 3 }
  - { id: o4, client: c4, at: 1.509s, f: write, key: x, value: 4 }
  - { id: o5, client: c5, at: 1.512s, f: write, key: x, value: 5 }
  - { id: o6, client: c6, at: 1.515s, f: write, key: x, value: 6 }
  - { id: o7, client: c7, at: 1.518s, f: write, key: x, value: 7 }
  - { id: o8, client: c8, at: 1.521s, f: write, key: x, value: 8 }
  - { id: o9, client: c9, at: 1.524s, f: write, key: x, value: 9 }
  - { id: o10, client: c10, at: 1.527s, f: write, key: x, value: 10 }
  - { id: o11, client: c11, at: 1.53s, f: write, key: x, value: 11 }
  - { id: o12, client: c12, at: 1.533s, f: write, key: x, value: 12 }
  - { id: o13, client: c1, at: 1.536s, f: write, key: x, value: 13 }
  - { id: o14, client: c2, at: 1.539s, f: write, key: x, value: 14 }
  - { id: o15, client: c3, at: 1.542s, f: write, key: x, value: 15 }
  - { id: o16, client: c4, at: 1.545s, f: write, key: x, value: 16 }
  - { id: o17, client: c5, at: 1.548s, f: write, key: x, value: 17 }
  - { id: o18, client: c6, at: 1.551s, f: write, key: x, value: 18 }
  - { id: o19, client: c7, at: 1.554s, f: write, key: x, value: 19 }
  - { id: o20, client: c8, at: 1.557s, f: write, key: x, value: 20 }
  - { id: o21, client: c1, at: 2.75s, f: write, key: x, value: 21 }
  - { id: o22, client: c2, at: 2.753s, f: write, key: x, value: 22 }
  - { id: o23, client: c3, at: 2.756s, f: write, key: x, value: 23 }
  - { id: o24, client: c4, at: 2.759s, f: write, key: x, value: 24 }
  - { id: o25, client: c5, at: 2.762s, f: write, key: x, value: 25 }
  - { id: o26, client: c6, at: 2.765s, f: write, key: x, value: 26 }
  - { id: o27, client: c7, at: 2.768s, f: write, key: x, value: 27 }
  - { id: o28, client: c8, at: 2.771s, f: write, key: x, value: 28 }
  - { id: o29, client: c9, at: 2.774s, f: write, key: x, value: 29 }
  - { id: o30, client: c10, at: 2.777s, f: write, key: x, value: 30 }
  - { id: o31, client: c1, at: 3.01s, f: write, key: x, value: 31 }
  - { id: o32, client: c2, at: 3.011s, f: write, key: x, value: 32 }
  - { id: o33, client: c3, at: 3.012s, f: write, key: x, value: 33 }
  - { id: o34, client: c4, at: 3.013s, f: write, key: x, value: 34 }
  - { id: o35, client: c5, at: 3.014s, f: write, key: x, value: 35 }
  - { id: o36, client: c6, at: 3.015s, f: write, key: x, value: 36 }
  - { id: o37, client: c7, at: 3.016s, f: write, key: x, value: 37 }
  - { id: o38, client: c8, at: 3.017s, f: write, key: x, value: 38 }
  - { id: o39, client: c9, at: 3.018s, f: write, key: x, value: 39 }
  - { id: o40, client: c10, at: 3.019s, f: write, key: x, value: 40 }
  - { id: o41, client: c11, at: 3.02s, f: write, key: x, value: 41 }
  - { id: o42, client: c12, at: 3.021s, f: write, key: x, value: 42 }
