# watches is violated: before-start: The watch c9's "watch #1 from revision 61 -> ok" got revision 52 in c9's "poll #1 -> 52, 53, 54, ..., 89, 90, 91", although it started at 61.
format: 12
edition: 15
violated: watches
description: a watch on a member that is behind starts at a revision that is later than the snapshot which that member then gets
app: "./small-segments.app.ts"
program-hash: "sha256:4c8ee410952b6a52"
nodes: [etcd1, etcd2, etcd3]
clients: { names: [c1, c2, c3, c4, c5, c6, c7, c8, c9, c10, c11, c12, c13, c14, c15], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  watch: { operations: 118, within: 7s, keys: 3, mix: { put: 4, delete: 2, watch: 1, poll: 4 } }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [watches, invariants]
expect: valid
seed: 5
ending: requests-first
watch: long
heal: 9.079644s
faults:
  - { name: partition-1, partition: [[etcd3], [etcd1, etcd2]], at: 1.5s, for: 1.5s }
  - { name: slow-link-1, slow-link: [etcd1 -> etcd3, etcd2 -> etcd3], extra: 300ms, at: 2.9s, for: 4s }
plan:
  - { id: o1, client: c1, at: 2s, via: etcd1, f: put, key: k1, value: 1 }
  - { id: o2, client: c1, at: 2.05s, via: etcd1, f: put, key: k1, value: 2 }
  - { id: o3, client: c1, at: 2.1s, via: etcd1, f: put, key: k1, value: 3 }
  - { id: o4, client: c1, at: 2.15s, via: etcd1, f: put, key: k1, value: 4 }
  - { id: o5, client: c1, at: 2.2s, via: etcd1, f: put, key: k1, value: 5 }
  - { id: o6, client: c1, at: 2.25s, via: etcd1, f: put, key: k1, value: 6 }
  - { id: o7, client: c1, at: 2.3s, via: etcd1, f: put, key: k1, value: 7 }
  - { id: o8, client: c1, at: 2.35s, via: etcd1, f: put, key: k1, value: 8 }
  - { id: o9, client: c1, at: 2.4s, via: etcd1, f: put, key: k1, value: 9 }
  - { id: o10, client: c1, at: 2.45s, via: etcd1, f: put, key: k1, value: 10 }
  - { id: o11, client: c1, at: 2.5s, via: etcd1, f: put, key: k1, value: 11 }
  - { id: o12, client: c1, at: 2.55s, via: etcd1, f: put, key: k1, value: 12 }
  - { id: o13, client: c1, at: 2.6s, via: etcd1, f: put, key: k1, value: 13 }
  - { id: o14, client: c1, at: 2.65s, via: etcd1, f: put, key: k1, value: 14 }
  - { id: o15, client: c1, at: 2.7s, via: etcd1, f: put, key: k1, value: 15 }
  - { id: o16, client: c1, at: 2.75s, via: etcd1, f: put, key: k1, value: 16 }
  - { id: o17, client: c1, at: 2.8s, via: etcd1, f: put, key: k1, value: 17 }
  - { id: o18, client: c1, at: 2.85s, via: etcd1, f: put, key: k1, value: 18 }
  - { id: o19, client: c1, at: 2.9s, via: etcd1, f: put, key: k1, value: 19 }
  - { id: o20, client: c1, at: 2.95s, via: etcd1, f: put, key: k1, value: 20 }
  - { id: o21, client: c1, at: 3s, via: etcd1, f: put, key: k1, value: 21 }
  - { id: o22, client: c1, at: 3.05s, via: etcd1, f: put, key: k1, value: 22 }
  - { id: o23, client: c1, at: 3.1s, via: etcd1, f: put, key: k1, value: 23 }
  - { id: o24, client: c1, at: 3.15s, via: etcd1, f: put, key: k1, value: 24 }
  - { id: o25, client: c1, at: 3.2s, via: etcd1, f: put, key: k1, value: 25 }
  - { id: o26, client: c1, at: 3.25s, via: etcd1, f: put, key: k1, value: 26 }
  - { id: o27, client: c1, at: 3.3s, via: etcd1, f: put, key: k1, value: 27 }
  - { id: o28, client: c1, at: 3.35s, via: etcd1, f: put, key: k1, value: 28 }
  - { id: o29, client: c1, at: 3.4s, via: etcd1, f: put, key: k1, value: 29 }
  - { id: o30, client: c1, at: 3.45s, via: etcd1, f: put, key: k1, value: 30 }
  - { id: o31, client: c1, at: 3.5s, via: etcd1, f: put, key: k1, value: 31 }
  - { id: o32, client: c1, at: 3.55s, via: etcd1, f: put, key: k1, value: 32 }
  - { id: o33, client: c1, at: 3.6s, via: etcd1, f: put, key: k1, value: 33 }
  - { id: o34, client: c2, at: 3.6s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o35, client: c1, at: 3.65s, via: etcd1, f: put, key: k1, value: 34 }
  - { id: o36, client: c1, at: 3.7s, via: etcd1, f: put, key: k1, value: 35 }
  - { id: o37, client: c1, at: 3.75s, via: etcd1, f: put, key: k1, value: 36 }
  - { id: o38, client: c1, at: 3.8s, via: etcd1, f: put, key: k1, value: 37 }
  - { id: o39, client: c3, at: 3.8s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o40, client: c1, at: 3.85s, via: etcd1, f: put, key: k1, value: 38 }
  - { id: o41, client: c1, at: 3.9s, via: etcd1, f: put, key: k1, value: 39 }
  - { id: o42, client: c1, at: 3.95s, via: etcd1, f: put, key: k1, value: 40 }
  - { id: o43, client: c1, at: 4s, via: etcd1, f: put, key: k1, value: 41 }
  - { id: o44, client: c4, at: 4s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o45, client: c1, at: 4.05s, via: etcd1, f: put, key: k1, value: 42 }
  - { id: o46, client: c1, at: 4.1s, via: etcd1, f: put, key: k1, value: 43 }
  - { id: o47, client: c1, at: 4.15s, via: etcd1, f: put, key: k1, value: 44 }
  - { id: o48, client: c1, at: 4.2s, via: etcd1, f: put, key: k1, value: 45 }
  - { id: o49, client: c5, at: 4.2s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o50, client: c1, at: 4.25s, via: etcd1, f: put, key: k1, value: 46 }
  - { id: o51, client: c1, at: 4.3s, via: etcd1, f: put, key: k1, value: 47 }
  - { id: o52, client: c1, at: 4.35s, via: etcd1, f: put, key: k1, value: 48 }
  - { id: o53, client: c1, at: 4.4s, via: etcd1, f: put, key: k1, value: 49 }
  - { id: o54, client: c6, at: 4.4s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o55, client: c1, at: 4.45s, via: etcd1, f: put, key: k1, value: 50 }
  - { id: o56, client: c1, at: 4.5s, via: etcd1, f: put, key: k1, value: 51 }
  - { id: o57, client: c1, at: 4.55s, via: etcd1, f: put, key: k1, value: 52 }
  - { id: o58, client: c1, at: 4.6s, via: etcd1, f: put, key: k1, value: 53 }
  - { id: o59, client: c7, at: 4.6s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o60, client: c1, at: 4.65s, via: etcd1, f: put, key: k1, value: 54 }
  - { id: o61, client: c1, at: 4.7s, via: etcd1, f: put, key: k1, value: 55 }
  - { id: o62, client: c1, at: 4.75s, via: etcd1, f: put, key: k1, value: 56 }
  - { id: o63, client: c1, at: 4.8s, via: etcd1, f: put, key: k1, value: 57 }
  - { id: o64, client: c8, at: 4.8s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o65, client: c1, at: 4.85s, via: etcd1, f: put, key: k1, value: 58 }
  - { id: o66, client: c1, at: 4.9s, via: etcd1, f: put, key: k1, value: 59 }
  - { id: o67, client: c1, at: 4.95s, via: etcd1, f: put, key: k1, value: 60 }
  - { id: o68, client: c1, at: 5s, via: etcd1, f: put, key: k1, value: 61 }
  - { id: o69, client: c9, at: 5s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o70, client: c1, at: 5.05s, via: etcd1, f: put, key: k1, value: 62 }
  - { id: o71, client: c1, at: 5.1s, via: etcd1, f: put, key: k1, value: 63 }
  - { id: o72, client: c1, at: 5.15s, via: etcd1, f: put, key: k1, value: 64 }
  - { id: o73, client: c1, at: 5.2s, via: etcd1, f: put, key: k1, value: 65 }
  - { id: o74, client: c10, at: 5.2s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o75, client: c1, at: 5.25s, via: etcd1, f: put, key: k1, value: 66 }
  - { id: o76, client: c1, at: 5.3s, via: etcd1, f: put, key: k1, value: 67 }
  - { id: o77, client: c1, at: 5.35s, via: etcd1, f: put, key: k1, value: 68 }
  - { id: o78, client: c1, at: 5.4s, via: etcd1, f: put, key: k1, value: 69 }
  - { id: o79, client: c11, at: 5.4s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o80, client: c1, at: 5.45s, via: etcd1, f: put, key: k1, value: 70 }
  - { id: o81, client: c1, at: 5.5s, via: etcd1, f: put, key: k1, value: 71 }
  - { id: o82, client: c1, at: 5.55s, via: etcd1, f: put, key: k1, value: 72 }
  - { id: o83, client: c1, at: 5.6s, via: etcd1, f: put, key: k1, value: 73 }
  - { id: o84, client: c12, at: 5.6s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o85, client: c1, at: 5.65s, via: etcd1, f: put, key: k1, value: 74 }
  - { id: o86, client: c1, at: 5.7s, via: etcd1, f: put, key: k1, value: 75 }
  - { id: o87, client: c1, at: 5.75s, via: etcd1, f: put, key: k1, value: 76 }
  - { id: o88, client: c1, at: 5.8s, via: etcd1, f: put, key: k1, value: 77 }
  - { id: o89, client: c13, at: 5.8s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o90, client: c1, at: 5.85s, via: etcd1, f: put, key: k1, value: 78 }
  - { id: o91, client: c1, at: 5.9s, via: etcd1, f: put, key: k1, value: 79 }
  - { id: o92, client: c1, at: 5.95s, via: etcd1, f: put, key: k1, value: 80 }
  - { id: o93, client: c1, at: 6s, via: etcd1, f: put, key: k1, value: 81 }
  - { id: o94, client: c14, at: 6s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o95, client: c1, at: 6.05s, via: etcd1, f: put, key: k1, value: 82 }
  - { id: o96, client: c1, at: 6.1s, via: etcd1, f: put, key: k1, value: 83 }
  - { id: o97, client: c1, at: 6.15s, via: etcd1, f: put, key: k1, value: 84 }
  - { id: o98, client: c1, at: 6.2s, via: etcd1, f: put, key: k1, value: 85 }
  - { id: o99, client: c15, at: 6.2s, via: etcd3, f: watch, start: 0, progress: false }
  - { id: o100, client: c1, at: 6.25s, via: etcd1, f: put, key: k1, value: 86 }
  - { id: o101, client: c1, at: 6.3s, via: etcd1, f: put, key: k1, value: 87 }
  - { id: o102, client: c1, at: 6.35s, via: etcd1, f: put, key: k1, value: 88 }
  - { id: o103, client: c1, at: 6.4s, via: etcd1, f: put, key: k1, value: 89 }
  - { id: o104, client: c1, at: 6.45s, via: etcd1, f: put, key: k1, value: 90 }
  - { id: o105, client: c2, at: 8s, via: etcd3, f: poll, progress: false }
  - { id: o106, client: c3, at: 8.001s, via: etcd3, f: poll, progress: false }
  - { id: o107, client: c4, at: 8.002s, via: etcd3, f: poll, progress: false }
  - { id: o108, client: c5, at: 8.003s, via: etcd3, f: poll, progress: false }
  - { id: o109, client: c6, at: 8.004s, via: etcd3, f: poll, progress: false }
  - { id: o110, client: c7, at: 8.005s, via: etcd3, f: poll, progress: false }
  - { id: o111, client: c8, at: 8.006s, via: etcd3, f: poll, progress: false }
  - { id: o112, client: c9, at: 8.007s, via: etcd3, f: poll, progress: false }
  - { id: o113, client: c10, at: 8.008s, via: etcd3, f: poll, progress: false }
  - { id: o114, client: c11, at: 8.009s, via: etcd3, f: poll, progress: false }
  - { id: o115, client: c12, at: 8.01s, via: etcd3, f: poll, progress: false }
  - { id: o116, client: c13, at: 8.011s, via: etcd3, f: poll, progress: false }
  - { id: o117, client: c14, at: 8.012s, via: etcd3, f: poll, progress: false }
  - { id: o118, client: c15, at: 8.013s, via: etcd3, f: poll, progress: false }
