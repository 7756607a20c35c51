# agree change.what per revision is violated: c2 recorded "change" { revision: 54, what: "2 to 289" } at 4994 ms, and then c1 recorded "change" { revision: 54, what: "2 to 1000001" } at 5463 ms.
format: 6
description: "etcd is linearizable, and its revisions are consistent, under every fault that it tolerates"
app: "./no-maintenance.app.ts"
program-hash: "sha256:424ffb41ec6ce320"
nodes: [etcd]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  lin-kv: { operations: 250, within: 5s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [linearizable, invariants]
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
  - { never: key-outlives-lease }
expect: valid
seed: 15
heal: 5.118281s
faults:
  - { name: tolerated-slow-sync.3, slow-sync: etcd, extra: 124.512ms, before: { step: "etcd: sync *.wal after write *.wal", by: etcd, nth: 1, from: 2.672908s }, for: 833.333ms }
  - { name: tolerated-slow-sync.5, slow-sync: etcd, extra: 226.532ms, before: { step: "etcd: sync *.snap after write *.snap", by: etcd, nth: 1, from: 4.050838s }, for: 833.333ms }
  - { name: tolerated-power-cut-mid-write.4, power-cut: etcd, clients: reset, between: handlers, at: 3.425554s, for: 9.387ms }
  - { name: tolerated-power-cut-mid-write.6, power-cut: etcd, clients: reset, between: handlers, at: 5.09222s, for: 705us }
plan:
  - { id: o1, client: c1, at: 384.113ms, f: write, key: "y", value: 1 }
  - { id: o2, client: c3, at: 386.153ms, f: cas, key: "y", from: 0, to: 2 }
  - { id: o3, client: c2, at: 390.516ms, f: read, key: x }
  - { id: o4, client: c2, at: 396.649ms, f: cas, key: "y", from: 2, to: 4 }
  - { id: o8, client: c1, at: 415.869ms, f: read, key: x }
  - { id: o5, client: c3, at: 442.141ms, f: write, key: "y", value: 5 }
  - { id: o6, client: c3, at: 448.842ms, f: write, key: "y", value: 6 }
  - { id: o7, client: c2, at: 452.694ms, f: read, key: "y" }
  - { id: o9, client: c3, at: 458.157ms, f: read, key: x }
  - { id: o10, client: c2, at: 458.99ms, f: write, key: "y", value: 10 }
  - { id: o11, client: c3, at: 465.491ms, f: read, key: "y" }
  - { id: o13, client: c2, at: 468.461ms, f: write, key: x, value: 13 }
  - { id: o12, client: c3, at: 473.779ms, f: write, key: "y", value: 12 }
  - { id: o15, client: c1, at: 474.785ms, f: write, key: "y", value: 15 }
  - { id: o14, client: c2, at: 476.316ms, f: write, key: x, value: 14 }
  - { id: o16, client: c1, at: 520.762ms, f: read, key: "y" }
  - { id: o17, client: c1, at: 526.778ms, f: cas, key: "y", from: 15, to: 17 }
  - { id: o18, client: c1, at: 535.211ms, f: write, key: "y", value: 18 }
  - { id: o19, client: c2, at: 544.412ms, f: cas, key: "y", from: 17, to: 19 }
  - { id: o20, client: c3, at: 544.884ms, f: read, key: x }
  - { id: o23, client: c3, at: 594.656ms, f: write, key: x, value: 23 }
  - { id: o21, client: c2, at: 601.986ms, f: cas, key: x, from: 13, to: 21 }
  - { id: o25, client: c1, at: 635.24ms, f: read, key: x }
  - { id: o22, client: c2, at: 659.939ms, f: read, key: "y" }
  - { id: o24, client: c2, at: 668.204ms, f: read, key: "y" }
  - { id: o26, client: c1, at: 669.301ms, f: read, key: "y" }
  - { id: o28, client: c3, at: 672.227ms, f: write, key: "y", value: 28 }
  - { id: o27, client: c1, at: 676.697ms, f: read, key: "y" }
  - { id: o29, client: c1, at: 684.421ms, f: read, key: "y" }
  - { id: o30, client: c3, at: 710.245ms, f: cas, key: x, from: 0, to: 30 }
  - { id: o31, client: c1, at: 748.187ms, f: write, key: x, value: 31 }
  - { id: o32, client: c2, at: 769.08ms, f: write, key: x, value: 32 }
  - { id: o33, client: c3, at: 788.471ms, f: read, key: "y" }
  - { id: o34, client: c2, at: 788.881ms, f: read, key: x }
  - { id: o35, client: c2, at: 806.57ms, f: read, key: x }
  - { id: o36, client: c3, at: 810.705ms, f: cas, key: x, from: 32, to: 36 }
  - { id: o37, client: c2, at: 812.721ms, f: write, key: x, value: 37 }
  - { id: o38, client: c2, at: 821.334ms, f: cas, key: x, from: 37, to: 38 }
  - { id: o39, client: c3, at: 823.936ms, f: read, key: "y" }
  - { id: o40, client: c1, at: 824.708ms, f: read, key: "y" }
  - { id: o41, client: c2, at: 849.614ms, f: read, key: x }
  - { id: o42, client: c1, at: 869.8ms, f: cas, key: "y", from: 15, to: 42 }
  - { id: o43, client: c3, at: 873.582ms, f: cas, key: "y", from: 28, to: 43 }
  - { id: o45, client: c2, at: 878.55ms, f: read, key: "y" }
  - { id: o46, client: c2, at: 884.799ms, f: read, key: "y" }
  - { id: o47, client: c2, at: 903.728ms, f: write, key: "y", value: 47 }
  - { id: o48, client: c3, at: 904.136ms, f: read, key: "y" }
  - { id: o44, client: c1, at: 927.334ms, f: read, key: x }
  - { id: o49, client: c3, at: 954.55ms, f: read, key: "y" }
  - { id: o50, client: c1, at: 961.559ms, f: write, key: x, value: 50 }
  - { id: o51, client: c1, at: 969.986ms, f: write, key: "y", value: 51 }
  - { id: o52, client: c1, at: 982.911ms, f: cas, key: "y", from: 18, to: 52 }
  - { id: o53, client: c2, at: 986.543ms, f: cas, key: x, from: 50, to: 53 }
  - { id: o54, client: c2, at: 993.317ms, f: write, key: x, value: 54 }
  - { id: o55, client: c2, at: 1.00345s, f: read, key: x }
  - { id: o57, client: c3, at: 1.033052s, f: read, key: x }
  - { id: o56, client: c1, at: 1.040964s, f: read, key: "y" }
  - { id: o58, client: c3, at: 1.04581s, f: read, key: "y" }
  - { id: o59, client: c3, at: 1.052686s, f: read, key: "y" }
  - { id: o60, client: c3, at: 1.066437s, f: write, key: x, value: 60 }
  - { id: o61, client: c2, at: 1.07716s, f: read, key: "y" }
  - { id: o62, client: c2, at: 1.082903s, f: read, key: x }
  - { id: o63, client: c1, at: 1.09434s, f: read, key: x }
  - { id: o64, client: c3, at: 1.12014s, f: write, key: "y", value: 64 }
  - { id: o65, client: c2, at: 1.124186s, f: write, key: "y", value: 65 }
  - { id: o75, client: c3, at: 1.449098s, f: read, key: "y" }
  - { id: o73, client: c1, at: 1.452036s, f: cas, key: "y", from: 5, to: 73 }
  - { id: o71, client: c2, at: 1.453481s, f: write, key: x, value: 71 }
  - { id: o78, client: c3, at: 1.458672s, f: write, key: x, value: 78 }
  - { id: o74, client: c1, at: 1.509876s, f: read, key: x }
  - { id: o76, client: c1, at: 1.615148s, f: read, key: x }
  - { id: o77, client: c2, at: 1.616348s, f: write, key: "y", value: 77 }
  - { id: o79, client: c3, at: 1.617115s, f: read, key: "y" }
  - { id: o81, client: c2, at: 1.810201s, f: cas, key: x, from: 78, to: 81 }
  - { id: o80, client: c1, at: 2.06515s, f: read, key: x }
  - { id: o88, client: c3, at: 2.067117s, f: cas, key: "y", from: 77, to: 88 }
  - { id: o87, client: c2, at: 2.260203s, f: write, key: x, value: 87 }
  - { id: o100, client: c2, at: 2.472833s, f: read, key: "y" }
  - { id: o101, client: c2, at: 2.48122s, f: read, key: x }
  - { id: o103, client: c2, at: 2.489823s, f: write, key: "y", value: 103 }
  - { id: o109, client: c2, at: 2.49625s, f: read, key: "y" }
  - { id: o111, client: c2, at: 2.501641s, f: read, key: "y" }
  - { id: o115, client: c2, at: 2.507128s, f: write, key: x, value: 115 }
  - { id: o82, client: c1, at: 2.515152s, f: write, key: x, value: 82 }
  - { id: o118, client: c2, at: 2.515983s, f: read, key: "y" }
  - { id: o90, client: c3, at: 2.517119s, f: read, key: x }
  - { id: o124, client: c2, at: 2.520373s, f: write, key: x, value: 124 }
  - { id: o93, client: c3, at: 2.522669s, f: read, key: "y" }
  - { id: o83, client: c1, at: 2.52412s, f: read, key: "y" }
  - { id: o131, client: c2, at: 2.528535s, f: write, key: "y", value: 131 }
  - { id: o94, client: c3, at: 2.529163s, f: read, key: x }
  - { id: o84, client: c1, at: 2.533373s, f: read, key: "y" }
  - { id: o133, client: c2, at: 2.537621s, f: cas, key: "y", from: 131, to: 133 }
  - { id: o97, client: c3, at: 2.538574s, f: read, key: x }
  - { id: o85, client: c1, at: 2.540797s, f: read, key: "y" }
  - { id: o98, client: c3, at: 2.545258s, f: write, key: "y", value: 98 }
  - { id: o138, client: c2, at: 2.54675s, f: write, key: x, value: 138 }
  - { id: o86, client: c1, at: 2.547465s, f: read, key: "y" }
  - { id: o99, client: c3, at: 2.550627s, f: cas, key: "y", from: 4, to: 99 }
  - { id: o226, client: c1, at: 3.948458s, f: read, key: x }
  - { id: o178, client: c3, at: 3.951089s, f: read, key: "y" }
  - { id: o228, client: c1, at: 3.953399s, f: cas, key: x, from: 192, to: 228 }
  - { id: o181, client: c3, at: 3.956998s, f: write, key: x, value: 181 }
  - { id: o182, client: c3, at: 3.965363s, f: read, key: "y" }
  - { id: o184, client: c3, at: 3.974113s, f: read, key: x }
  - { id: o185, client: c3, at: 3.982345s, f: write, key: "y", value: 185 }
  - { id: o249, client: c2, at: 3.986166s, f: cas, key: x, from: 139, to: 249 }
  - { id: o188, client: c3, at: 3.988772s, f: cas, key: x, from: 144, to: 188 }
  - { id: o229, client: c1, at: 4.011178s, f: write, key: "y", value: 229 }
  - { id: o240, client: c1, at: 4.019549s, f: read, key: "y" }
  - { id: o241, client: c1, at: 4.027359s, f: read, key: "y" }
  - { id: o244, client: c1, at: 4.036853s, f: read, key: "y" }
  - { id: o246, client: c1, at: 4.043104s, f: cas, key: x, from: 242, to: 246 }
  - { id: o189, client: c3, at: 4.0448s, f: cas, key: "y", from: 185, to: 189 }
  - { id: o250, client: c2, at: 4.045031s, f: cas, key: "y", from: 245, to: 250 }
  - { id: o251, client: c1, at: 4.100002s, f: cas, key: x, from: 248, to: 251 }
  - { id: o191, client: c3, at: 4.101041s, f: read, key: "y" }
  - { id: o255, client: c2, at: 4.101297s, f: write, key: "y", value: 255 }
  - { id: o193, client: c3, at: 4.10713s, f: read, key: x }
  - { id: o256, client: c2, at: 4.108637s, f: read, key: "y" }
  - { id: o259, client: c2, at: 4.115373s, f: write, key: "y", value: 259 }
  - { id: o198, client: c3, at: 4.116263s, f: cas, key: "y", from: 122, to: 198 }
  - { id: o268, client: c2, at: 4.119504s, f: read, key: "y" }
  - { id: o269, client: c2, at: 4.12587s, f: cas, key: x, from: 264, to: 269 }
  - { id: o257, client: c1, at: 4.154303s, f: write, key: x, value: 257 }
  - { id: o262, client: c1, at: 4.161228s, f: write, key: "y", value: 262 }
  - { id: o266, client: c1, at: 4.169007s, f: cas, key: x, from: 130, to: 266 }
  - { id: o199, client: c3, at: 4.171519s, f: read, key: x }
  - { id: o204, client: c3, at: 4.178422s, f: write, key: "y", value: 204 }
  - { id: o270, client: c2, at: 4.181852s, f: cas, key: "y", from: 227, to: 270 }
  - { id: o205, client: c3, at: 4.185639s, f: read, key: x }
  - { id: o207, client: c3, at: 4.193803s, f: cas, key: x, from: 192, to: 207 }
  - { id: o278, client: c1, at: 4.242763s, f: write, key: "y", value: 278 }
  - { id: o280, client: c1, at: 4.249031s, f: write, key: "y", value: 280 }
  - { id: o300, client: c1, at: 4.300883s, f: cas, key: x, from: 82, to: 300 }
  - { id: o281, client: c2, at: 4.32818s, f: write, key: "y", value: 281 }
  - { id: o307, client: c1, at: 4.358074s, f: write, key: "y", value: 307 }
  - { id: o309, client: c1, at: 4.537615s, f: cas, key: x, from: 92, to: 309 }
  - { id: o284, client: c2, at: 4.538273s, f: cas, key: "y", from: 197, to: 284 }
  - { id: o289, client: c2, at: 4.988275s, f: write, key: "y", value: 289 }
  - { id: o293, client: c2, at: 5.050497s, f: read, key: x }
