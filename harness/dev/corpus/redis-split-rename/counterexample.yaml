# records-kept is violated: lost: c3 added 1 and was acknowledged, but c2's "read -> [22,21,25]" lacks it.
format: 12
edition: 15
violated: records-kept
description: redis-split-rename-general
app: "./rewriting.app.ts"
env: { BUG: split-rename }
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 50, within: 2s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 22
ending: quiet-first
watch: short
heal: 2s
faults:
  - { name: tolerated-slow-sync.1, slow-sync: db, extra: 63.464ms, before: { step: rare, by: db, nth: 1, from: 166.666ms }, for: 250ms }
  - { name: tolerated-slow-sync.3, slow-sync: db, extra: 47.837ms, before: { step: rare, by: db, nth: 1, from: 666.666ms }, for: 250ms }
  - { name: tolerated-slow-sync.5, slow-sync: db, extra: 53.585ms, before: { step: rare, by: db, nth: 1, from: 1.166666s }, for: 250ms }
  - { name: tolerated-slow-sync.7, slow-sync: db, extra: 33.679ms, before: { step: rare, by: db, nth: 1, from: 1.666666s }, for: 250ms }
  - { name: tolerated-power-cut-mid-send.2, power-cut: db, clients: reset, between: handlers, at: 416.666ms, for: 4.189ms }
  - { name: tolerated-power-cut-mid-write.4, power-cut: db, clients: reset, between: handlers, at: 916.666ms, for: 7.376ms }
  - { name: tolerated-power-cut.6, power-cut: db, clients: reset, between: handlers, at: 1.416666s, for: 1.677ms }
  - { name: tolerated-power-cut-all.8, power-cut: db, clients: reset, between: handlers, at: 1.916666s, for: 9.827ms }
plan:
  - { id: o1, client: c3, at: 14.041ms, f: append, value: 1 }
  - { id: o2, client: c2, at: 23.162ms, f: append, value: 2 }
  - { id: o3, client: c1, at: 35.628ms, f: append, value: 3 }
  - { id: o4, client: c3, at: 37.362ms, f: read }
  - { id: o5, client: c1, at: 71.628ms, f: append, value: 5 }
  - { id: o6, client: c1, at: 93.326ms, f: append, value: 6 }
  - { id: o7, client: c2, at: 113.37ms, f: append, value: 7 }
  - { id: o8, client: c3, at: 182.529ms, f: append, value: 8 }
  - { id: o9, client: c2, at: 204.522ms, f: append, value: 9 }
  - { id: o10, client: c3, at: 222.731ms, f: read }
  - { id: o11, client: c2, at: 229.872ms, f: append, value: 11 }
  - { id: o12, client: c2, at: 265.142ms, f: append, value: 12 }
  - { id: o13, client: c2, at: 280.43ms, f: append, value: 13 }
  - { id: o14, client: c1, at: 296.331ms, f: append, value: 14 }
  - { id: o15, client: c2, at: 311.947ms, f: append, value: 15 }
  - { id: o16, client: c3, at: 316.314ms, f: append, value: 16 }
  - { id: o17, client: c3, at: 345.505ms, f: append, value: 17 }
  - { id: o18, client: c1, at: 346.833ms, f: read }
  - { id: m2, client: c3, at: 358.958ms, f: BGREWRITEAOF, maintenance: true }
  - { id: o19, client: c1, at: 377.427ms, f: append, value: 19 }
  - { id: o20, client: c2, at: 408.339ms, f: append, value: 20 }
  - { id: o21, client: c2, at: 416.262ms, f: append, value: 21 }
  - { id: o22, client: c1, at: 430.871ms, f: append, value: 22 }
  - { id: o23, client: c1, at: 480.75ms, f: read }
  - { id: m1, client: c3, at: 480.75ms, f: BGREWRITEAOF, maintenance: true }
  - { id: o24, client: c2, at: 495.786ms, f: read }
  - { id: o25, client: c3, at: 510.1ms, f: append, value: 25 }
  - { id: o26, client: c2, at: 515.067ms, f: append, value: 26 }
  - { id: o27, client: c1, at: 566.598ms, f: read }
  - { id: o28, client: c1, at: 573.798ms, f: append, value: 28 }
  - { id: o29, client: c2, at: 596.412ms, f: read }
  - { id: o30, client: c1, at: 603.222ms, f: read }
  - { id: o31, client: c3, at: 610.59ms, f: read }
  - { id: o32, client: c2, at: 628.726ms, f: append, value: 32 }
  - { id: o33, client: c3, at: 646.686ms, f: append, value: 33 }
  - { id: o34, client: c3, at: 664.006ms, f: append, value: 34 }
  - { id: o35, client: c2, at: 711.839ms, f: read }
  - { id: o36, client: c3, at: 722.797ms, f: read }
  - { id: o37, client: c1, at: 741.81ms, f: read }
  - { id: o38, client: c2, at: 741.88ms, f: append, value: 38 }
  - { id: o39, client: c1, at: 770.457ms, f: read }
  - { id: o40, client: c3, at: 804.706ms, f: read }
  - { id: o41, client: c1, at: 823.033ms, f: read }
  - { id: o42, client: c1, at: 830.878ms, f: append, value: 42 }
  - { id: o43, client: c1, at: 848.882ms, f: read }
  - { id: o44, client: c1, at: 881.844ms, f: append, value: 44 }
  - { id: o45, client: c2, at: 884.01ms, f: append, value: 45 }
  - { id: o46, client: c1, at: 891.597ms, f: append, value: 46 }
  - { id: o47, client: c3, at: 897.292ms, f: append, value: 47 }
  - { id: m3, client: c3, at: 902.37ms, f: BGREWRITEAOF, maintenance: true }
  - { id: o48, client: c1, at: 925.153ms, f: append, value: 48 }
  - { id: o49, client: c3, at: 937.713ms, f: read }
  - { id: o50, client: c2, at: 949.291ms, f: append, value: 50 }
  - { id: o51, client: c3, at: 974.563ms, f: read }
  - { id: o52, client: c2, at: 978.361ms, f: read }
  - { id: o53, client: c1, at: 978.421ms, f: append, value: 53 }
  - { id: o54, client: c2, at: 1.022772s, f: append, value: 54 }
  - { id: o55, client: c2, at: 1.037921s, f: append, value: 55 }
  - { id: o56, client: c2, at: 1.055978s, f: append, value: 56 }
  - { id: o57, client: c2, at: 1.071957s, f: read }
  - { id: o58, client: c3, at: 1.08528s, f: read }
  - { id: o59, client: c2, at: 1.103258s, f: read }
  - { id: o60, client: c1, at: 1.109464s, f: read }
  - { id: o61, client: c2, at: 1.113011s, f: read }
  - { id: o62, client: c1, at: 1.117022s, f: append, value: 62 }
  - { id: o63, client: c2, at: 1.117531s, f: append, value: 63 }
  - { id: o64, client: c1, at: 1.137694s, f: read }
  - { id: o65, client: c1, at: 1.140552s, f: read }
  - { id: o66, client: c3, at: 1.215828s, f: read }
  - { id: o67, client: c3, at: 1.219757s, f: read }
  - { id: o68, client: c2, at: 1.260438s, f: append, value: 68 }
  - { id: o69, client: c1, at: 1.27074s, f: append, value: 69 }
  - { id: o70, client: c3, at: 1.286001s, f: read }
  - { id: o71, client: c1, at: 1.309466s, f: append, value: 71 }
  - { id: o72, client: c2, at: 1.324039s, f: append, value: 72 }
  - { id: o73, client: c1, at: 1.330448s, f: read }
  - { id: o74, client: c1, at: 1.331684s, f: read }
  - { id: o75, client: c2, at: 1.334174s, f: read }
  - { id: o76, client: c3, at: 1.378356s, f: append, value: 76 }
  - { id: o77, client: c3, at: 1.394509s, f: append, value: 77 }
  - { id: m4, client: c2, at: 1.401451s, f: BGREWRITEAOF, maintenance: true }
  - { id: o78, client: c1, at: 1.402185s, f: append, value: 78 }
  - { id: o79, client: c1, at: 1.491642s, f: append, value: 79 }
  - { id: o80, client: c3, at: 1.492774s, f: read }
  - { id: o81, client: c1, at: 1.508414s, f: read }
  - { id: o82, client: c1, at: 1.551331s, f: read }
  - { id: o83, client: c1, at: 1.568565s, f: read }
  - { id: o84, client: c3, at: 1.582855s, f: read }
  - { id: o85, client: c2, at: 1.604411s, f: append, value: 85 }
  - { id: o86, client: c3, at: 1.622331s, f: read }
  - { id: o87, client: c3, at: 1.639176s, f: append, value: 87 }
  - { id: o88, client: c1, at: 1.65827s, f: append, value: 88 }
  - { id: o89, client: c2, at: 1.680883s, f: read }
  - { id: o90, client: c2, at: 1.696818s, f: append, value: 90 }
  - { id: o91, client: c1, at: 1.749151s, f: read }
  - { id: o92, client: c3, at: 1.75656s, f: append, value: 92 }
  - { id: o93, client: c3, at: 1.757082s, f: append, value: 93 }
  - { id: o94, client: c2, at: 1.77563s, f: read }
  - { id: o95, client: c3, at: 1.797215s, f: append, value: 95 }
  - { id: o96, client: c3, at: 1.850468s, f: read }
  - { id: m5, client: c3, at: 1.874821s, f: BGREWRITEAOF, maintenance: true }
  - { id: o97, client: c3, at: 1.906597s, f: append, value: 97 }
  - { id: o98, client: c3, at: 1.977825s, f: read }
  - { id: o99, client: c2, at: 1.978628s, f: read }
  - { id: o100, client: c1, at: 1.980802s, f: read }
