# records-kept is violated: lost: c2 added 13 and was acknowledged, but c3's "read -> [4]" lacks it.
format: 12
edition: 15
violated: records-kept
found-in: { file: nats-7567-general.yaml }
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:150be820443c8257"
env: { SYNC_INTERVAL: "\"2m\"" }
nodes: [nats1, nats2, nats3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 100, within: 40s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 3
ending: requests-first
watch: long
heal: 159.141095s
faults:
  - { name: power-cut-1, power-cut: nats1, between: any, at: 31.324608s, for: 72.2ms }
  - { name: tolerated-isolation.1, partition: [nats3 -> nats1, nats1 -> nats3], at: 10.496203s, for: 8.68529s }
  - { name: tolerated-disconnect.2, disconnect: ["nats3 <-> nats1", "nats3 <-> nats2"], heard: both, at: 19.181494s }
  - { name: tolerated-slow-link.3, slow-link: nats2, extra: 480.833ms, at: 19.181495s, for: 6.550604s }
  - { name: tolerated-isolation.4, partition: [nats1 -> nats2, nats1 -> nats3], at: 19.181496s, for: 1.506802s }
  - { name: tolerated-isolation.5, partition: [nats2 -> nats1, nats2 -> nats3], at: 20.688299s, for: 24.685965s }
  - { name: tolerated-isolation.6, partition: [nats3 -> nats1, nats3 -> nats2], at: 20.846852s, for: 24.527414s }
  - { name: tolerated-disconnect.7, disconnect: ["nats2 <-> nats1", "nats2 <-> nats3"], heard: both, at: 45.374265s }
  - { name: tolerated-slow-link.8, slow-link: nats1, extra: 672.532ms, at: 45.374267s, for: 2.192449s }
  - { name: tolerated-late-messages.9, hold: nats3 -> nats1, at: 45.374268s, for: 24.560243s }
  - { name: tolerated-isolation.10, partition: [nats3 -> nats2, nats2 -> nats3], at: 45.374269s, for: 12.643485s }
  - { name: tolerated-isolation.11, partition: [nats1 -> nats2, nats2 -> nats1], at: 48.177264s, for: 9.840492s }
  - { name: tolerated-disconnect.12, disconnect: ["nats3 <-> nats1", "nats3 <-> nats2"], heard: both, at: 58.017755s }
  - { name: tolerated-disconnect.13, disconnect: ["nats1 <-> nats2", "nats1 <-> nats3"], heard: both, at: 58.017757s }
  - { name: tolerated-late-messages.14, hold: nats1 -> nats2, at: 58.017758s, for: 36.664358s }
  - { name: tolerated-isolation.15, partition: [nats2 -> nats3, nats3 -> nats2], at: 58.017759s, for: 33.444313s }
  - { name: tolerated-isolation.16, partition: [nats1 -> nats3, nats3 -> nats1], at: 91.462073s, for: 12.363487s }
  - { name: tolerated-isolation.17, partition: [nats2 -> nats1, nats2 -> nats3], at: 92.19521s, for: 11.630352s }
  - { name: tolerated-disconnect.18, disconnect: ["nats1 <-> nats2", "nats1 <-> nats3"], heard: both, at: 103.825561s }
  - { name: tolerated-disconnect.19, disconnect: ["nats2 <-> nats1", "nats2 <-> nats3"], heard: both, at: 103.825563s }
  - { name: tolerated-late-packets.20, slow-lane: [nats1, nats2, nats3], share: 7.8485%, extra: 28.364ms, at: 103.825564s, for: 4.998962s }
  - { name: tolerated-isolation.21, partition: [nats2 -> nats3, nats3 -> nats2], at: 103.825565s, for: 561.253ms }
  - { name: tolerated-disconnect.22, disconnect: ["nats2 <-> nats1", "nats2 <-> nats3"], heard: both, at: 104.386819s }
  - { name: tolerated-isolation.23, partition: [nats3 -> nats1, nats3 -> nats2], at: 104.38682s, for: 8.726949s }
  - { name: tolerated-isolation.24, partition: [nats1 -> nats3, nats3 -> nats1], at: 113.11377s, for: 276.763ms }
  - { name: tolerated-isolation.25, partition: [nats2 -> nats1, nats2 -> nats3], at: 113.390534s, for: 61.817ms }
  - { name: tolerated-isolation.26, partition: [nats3 -> nats1, nats3 -> nats2], at: 113.452352s, for: 143.443ms }
  - { name: tolerated-pause.27, pause: nats3, at: 113.595796s, for: 1.222473s }
  - { name: tolerated-isolation.28, partition: [nats1 -> nats3, nats3 -> nats1], at: 113.595797s, for: 1.358877s }
  - { name: tolerated-slow-link.29, slow-link: nats3, extra: 429.837ms, at: 114.954675s, for: 7.316367s }
  - { name: tolerated-isolation.30, partition: [nats2 -> nats1, nats2 -> nats3], at: 114.954676s, for: 4.791203s }
  - { name: tolerated-isolation.31, partition: [nats1 -> nats2, nats1 -> nats3], at: 115.925314s, for: 3.820566s }
  - { name: tolerated-disconnect.32, disconnect: ["nats1 <-> nats2", "nats1 <-> nats3"], heard: both, at: 119.745881s }
  - { name: tolerated-isolation.33, partition: [nats1 -> nats3, nats3 -> nats1], at: 119.745882s, for: 5.141611s }
  - { name: tolerated-disconnect.34, disconnect: ["nats1 <-> nats2", "nats1 <-> nats3"], heard: both, at: 124.887494s }
  - { name: tolerated-late-messages.35, hold: nats2 -> nats3, at: 124.887495s, for: 21.243492s }
  - { name: tolerated-isolation.36, partition: [nats2 -> nats1, nats1 -> nats2], at: 124.887496s, for: 12.472464s }
  - { name: tolerated-isolation.37, partition: [nats3 -> nats2, nats2 -> nats3], at: 125.826683s, for: 11.533278s }
  - { name: tolerated-isolation.38, partition: [nats3 -> nats1, nats3 -> nats2], at: 137.359962s, for: 9.81474s }
  - { name: tolerated-pause.39, pause: nats1, at: 147.174703s, for: 4.734985s }
  - { name: tolerated-isolation.40, partition: [nats2 -> nats3, nats3 -> nats2], at: 147.174704s, for: 264.511ms }
  - { name: tolerated-isolation.41, partition: [nats1 -> nats2, nats2 -> nats1], at: 147.439216s, for: 156.057ms }
  - { name: tolerated-disconnect.42, disconnect: ["nats1 <-> nats2", "nats1 <-> nats3"], heard: both, at: 147.595274s }
  - { name: tolerated-late-messages.43, hold: nats3, direction: out, clients: keep, at: 147.595275s, for: 11.380078s }
  - { name: tolerated-isolation.44, partition: [nats2 -> nats3, nats3 -> nats2], at: 147.595276s, for: 8.544022s }
  - { name: tolerated-disconnect.45, disconnect: ["nats2 <-> nats1", "nats2 <-> nats3"], heard: both, at: 156.139299s }
  - { name: tolerated-isolation.46, partition: [nats1 -> nats2, nats1 -> nats3], at: 156.1393s }
plan:
  - { id: o4, client: c1, at: 2.284001s, via: nats3, f: append, value: 4 }
  - { id: o10, client: c2, at: 14.999645s, via: nats1, f: read }
  - { id: o3, client: c3, at: 15.012992s, via: nats1, f: append, value: 3 }
  - { id: o13, client: c2, at: 19.125646s, via: nats2, f: append, value: 13 }
  - { id: o1, client: c1, at: 19.141491s, via: nats3, f: read }
  - { id: o11, client: c2, at: 19.141492s, via: nats2, f: read }
  - { id: o7, client: c3, at: 19.181497s, via: nats3, f: read }
  - { id: o14, client: c2, at: 20.673954s, via: nats3, f: append, value: 14 }
  - { id: o2, client: c1, at: 45.37427s, via: nats2, f: read }
  - { id: o24, client: c2, at: 45.374271s, via: nats2, f: append, value: 24 }
  - { id: o6, client: c1, at: 46.235294s, via: nats2, f: append, value: 6 }
  - { id: o27, client: c2, at: 46.870963s, via: nats1, f: append, value: 27 }
  - { id: o15, client: c1, at: 46.990964s, via: nats1, f: append, value: 15 }
  - { id: o28, client: c2, at: 47.289557s, via: nats2, f: append, value: 28 }
  - { id: o9, client: c3, at: 48.177265s, via: nats1, f: append, value: 9 }
  - { id: o18, client: c1, at: 59.022562s, via: nats3, f: append, value: 18 }
  - { id: o12, client: c3, at: 59.050035s, via: nats3, f: append, value: 12 }
  - { id: o21, client: c1, at: 61.079168s, via: nats3, f: append, value: 21 }
  - { id: o22, client: c3, at: 63.140247s, via: nats3, f: append, value: 22 }
  - { id: o40, client: c1, at: 65.021371s, via: nats3, f: append, value: 40 }
  - { id: o30, client: c3, at: 65.02207s, via: nats3, f: append, value: 30 }
  - { id: o49, client: c1, at: 65.261372s, via: nats3, f: append, value: 49 }
  - { id: o31, client: c3, at: 69.357373s, via: nats3, f: append, value: 31 }
  - { id: o50, client: c1, at: 69.935791s, via: nats3, f: append, value: 50 }
  - { id: o35, client: c3, at: 69.936189s, via: nats3, f: append, value: 35 }
  - { id: o51, client: c1, at: 70.894512s, via: nats1, f: append, value: 51 }
  - { id: o16, client: c3, at: 73.660407s, via: nats3, f: read }
  - { id: o52, client: c1, at: 74.990513s, via: nats3, f: append, value: 52 }
  - { id: o38, client: c3, at: 91.442003s, via: nats1, f: append, value: 38 }
  - { id: o55, client: c1, at: 91.442004s, via: nats1, f: append, value: 55 }
  - { id: o34, client: c2, at: 92.190097s, via: nats2, f: read }
  - { id: o17, client: c3, at: 92.191212s, via: nats3, f: read }
  - { id: o65, client: c1, at: 103.825566s, via: nats1, f: append, value: 65 }
  - { id: o54, client: c3, at: 104.317607s, via: nats3, f: append, value: 54 }
  - { id: o74, client: c1, at: 104.350875s, via: nats1, f: append, value: 74 }
  - { id: o29, client: c2, at: 104.386821s, via: nats2, f: append, value: 29 }
  - { id: o77, client: c1, at: 104.832529s, via: nats1, f: append, value: 77 }
  - { id: o32, client: c2, at: 104.89253s, via: nats2, f: append, value: 32 }
  - { id: o81, client: c1, at: 108.988531s, via: nats1, f: append, value: 81 }
  - { id: o43, client: c2, at: 108.994535s, via: nats2, f: append, value: 43 }
  - { id: o84, client: c1, at: 113.104838s, via: nats2, f: append, value: 84 }
  - { id: o68, client: c2, at: 113.113768s, via: nats1, f: append, value: 68 }
  - { id: o94, client: c1, at: 113.452353s, via: nats2, f: append, value: 94 }
  - { id: o85, client: c2, at: 113.595794s, via: nats1, f: append, value: 85 }
  - { id: o56, client: c3, at: 119.745883s, via: nats2, f: append, value: 56 }
  - { id: o5, client: c1, at: 120.746657s, via: nats3, f: read }
  - { id: o48, client: c2, at: 120.746754s, via: nats2, f: read }
  - { id: o57, client: c3, at: 120.765878s, via: nats3, f: append, value: 57 }
  - { id: o100, client: c1, at: 124.861879s, via: nats3, f: append, value: 100 }
  - { id: o93, client: c2, at: 124.87133s, via: nats2, f: append, value: 93 }
  - { id: o58, client: c3, at: 124.887492s, via: nats2, f: append, value: 58 }
  - { id: o53, client: c2, at: 124.887497s, via: nats2, f: read }
  - { id: o76, client: c3, at: 125.826684s, via: nats3, f: append, value: 76 }
  - { id: o105, client: c1, at: 137.359963s, via: nats2, f: append, value: 105 }
  - { id: o62, client: c2, at: 137.901397s, via: nats2, f: read }
  - { id: o115, client: c1, at: 137.918203s, via: nats1, f: append, value: 115 }
  - { id: o66, client: c2, at: 138.921366s, via: nats1, f: read }
  - { id: o121, client: c1, at: 139.15905s, via: nats1, f: append, value: 121 }
  - { id: o102, client: c2, at: 142.594234s, via: nats1, f: append, value: 102 }
  - { id: o124, client: c1, at: 143.068737s, via: nats2, f: append, value: 124 }
  - { id: o67, client: c2, at: 146.596759s, via: nats2, f: read }
  - { id: o126, client: c1, at: 147.164738s, via: nats1, f: append, value: 126 }
  - { id: o70, client: c2, at: 147.174701s, via: nats1, f: read }
  - { id: o82, client: c3, at: 147.174705s, via: nats1, f: append, value: 82 }
  - { id: o8, client: c1, at: 147.439217s, via: nats1, f: read }
  - { id: o87, client: c3, at: 151.691277s, via: nats1, f: append, value: 87 }
  - { id: o19, client: c1, at: 151.909689s, via: nats1, f: read }
  - { id: o88, client: c3, at: 152.02969s, via: nats3, f: append, value: 88 }
  - { id: o134, client: c1, at: 156.125691s, via: nats1, f: append, value: 134 }
  - { id: o71, client: c2, at: 156.139296s, via: nats2, f: read }
  - { id: o20, client: c3, at: 156.139297s, via: nats1, f: read }
  - { id: o103, client: c2, at: 158.979703s, via: nats3, f: append, value: 103 }
  - { id: o92, client: c3, at: 159.005354s, via: nats3, f: append, value: 92 }
