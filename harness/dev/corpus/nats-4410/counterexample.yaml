# liveness is violated: c1 (asking: append 151000001), c2 (asking: append 153000002), c3 (asking: append 153000003) were not answered within 1m after everything had healed at 46.83s, except with errors; the last error was: error 0 of nats1: nats: no response from stream
format: 12
edition: 15
violated: liveness
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:4386105a70e46175"
env: { SYNC_INTERVAL: always }
nodes: [nats1, nats2, nats3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 100, within: 40s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 8
ending: quiet-first
watch: short
heal: 46.83s
faults:
  - { name: tolerated-kill.1, kill: nats2, between: handlers, at: 9.881234s, for: 13.460666s }
  - { name: tolerated-kill.3, kill: nats3, between: handlers, at: 23.3419s, for: 168.25ms }
  - { name: tolerated-power-cut-mid-send.2, power-cut: nats1, between: handlers, at: 23.3419s, for: 15.602893s }
  - { name: tolerated-one-way-partition.4, partition: [[nats3], [nats1, nats2, c1, c2, c3]], direction: in, at: 38.944793s, for: 17.110249s }
  - { name: tolerated-power-cut-mid-write.5, power-cut: nats2, clients: reset, between: handlers, at: 38.944793s, for: 524.747ms }
plan:
  - { id: o1, client: c1, at: 6.991775s, f: read }
  - { id: o2, client: c2, at: 7.518126s, f: read }
  - { id: o3, client: c1, at: 7.700093s, f: read }
  - { id: o4, client: c3, at: 7.893851s, f: append, value: 4 }
  - { id: o5, client: c2, at: 8.235441s, f: append, value: 5 }
  - { id: o6, client: c2, at: 8.492461s, f: append, value: 6 }
  - { id: o7, client: c2, at: 8.516676s, f: read }
  - { id: o8, client: c1, at: 10.148691s, f: append, value: 8 }
  - { id: o9, client: c3, at: 10.150273s, f: read }
  - { id: o10, client: c2, at: 10.526722s, f: append, value: 10 }
  - { id: o11, client: c3, at: 10.529717s, f: read }
  - { id: o12, client: c2, at: 10.741809s, f: append, value: 12 }
  - { id: o13, client: c3, at: 11.245345s, f: read }
  - { id: o14, client: c1, at: 11.969351s, f: read }
  - { id: o15, client: c3, at: 12.232163s, f: append, value: 15 }
  - { id: o16, client: c1, at: 13.337961s, f: append, value: 16 }
  - { id: o17, client: c1, at: 14.21763s, f: append, value: 17 }
  - { id: o18, client: c2, at: 15.566033s, f: append, value: 18 }
  - { id: o19, client: c3, at: 16.079218s, f: append, value: 19 }
  - { id: o20, client: c3, at: 18.462159s, f: read }
  - { id: o21, client: c3, at: 18.97146s, f: read }
  - { id: o22, client: c1, at: 19.009004s, f: append, value: 22 }
  - { id: o23, client: c1, at: 19.631164s, f: append, value: 23 }
  - { id: o24, client: c1, at: 19.889737s, f: read }
  - { id: o25, client: c3, at: 19.915034s, f: append, value: 25 }
  - { id: o26, client: c1, at: 20.044646s, f: append, value: 26 }
  - { id: o27, client: c1, at: 20.551963s, f: append, value: 27 }
  - { id: o28, client: c3, at: 20.80926s, f: append, value: 28 }
  - { id: o29, client: c3, at: 20.845927s, f: read }
  - { id: o30, client: c2, at: 20.966796s, f: read }
  - { id: o31, client: c3, at: 21.352484s, f: append, value: 31 }
  - { id: o32, client: c3, at: 22.192154s, f: read }
  - { id: o33, client: c3, at: 22.759693s, f: read }
  - { id: o34, client: c3, at: 23.396934s, f: read }
  - { id: o35, client: c3, at: 23.457154s, f: append, value: 35 }
  - { id: o36, client: c1, at: 24.105219s, f: append, value: 36 }
  - { id: o37, client: c1, at: 24.297048s, f: read }
  - { id: o38, client: c1, at: 24.326221s, f: read }
  - { id: o39, client: c1, at: 24.816894s, f: append, value: 39 }
  - { id: o40, client: c3, at: 25.442734s, f: read }
  - { id: o41, client: c1, at: 26.445004s, f: read }
  - { id: o42, client: c1, at: 26.709823s, f: read }
  - { id: o43, client: c1, at: 26.903716s, f: read }
  - { id: o44, client: c1, at: 28.570079s, f: read }
  - { id: o45, client: c2, at: 28.974298s, f: append, value: 45 }
  - { id: o46, client: c3, at: 29.518017s, f: read }
  - { id: o47, client: c3, at: 29.64881s, f: append, value: 47 }
  - { id: o48, client: c2, at: 30.081155s, f: append, value: 48 }
  - { id: o49, client: c2, at: 30.735946s, f: append, value: 49 }
  - { id: o50, client: c2, at: 31.429928s, f: append, value: 50 }
  - { id: o51, client: c1, at: 31.67967s, f: read }
  - { id: o52, client: c3, at: 31.838674s, f: read }
  - { id: o53, client: c2, at: 31.89975s, f: append, value: 53 }
  - { id: o54, client: c3, at: 32.127681s, f: append, value: 54 }
  - { id: o55, client: c1, at: 32.651691s, f: append, value: 55 }
  - { id: o56, client: c3, at: 32.669975s, f: append, value: 56 }
  - { id: o57, client: c3, at: 32.881685s, f: append, value: 57 }
  - { id: o58, client: c2, at: 33.957901s, f: read }
  - { id: o59, client: c3, at: 34.008839s, f: append, value: 59 }
  - { id: o60, client: c2, at: 34.208168s, f: read }
  - { id: o61, client: c3, at: 34.731026s, f: read }
  - { id: o62, client: c1, at: 34.787929s, f: append, value: 62 }
  - { id: o63, client: c3, at: 35.363839s, f: read }
  - { id: o64, client: c3, at: 35.451919s, f: read }
  - { id: o65, client: c1, at: 35.581403s, f: append, value: 65 }
  - { id: o66, client: c3, at: 35.861305s, f: append, value: 66 }
  - { id: o67, client: c2, at: 36.012675s, f: append, value: 67 }
  - { id: o68, client: c1, at: 36.735158s, f: append, value: 68 }
  - { id: o69, client: c3, at: 36.93678s, f: read }
  - { id: o70, client: c2, at: 37.075433s, f: read }
  - { id: o71, client: c3, at: 37.190365s, f: append, value: 71 }
  - { id: o72, client: c3, at: 37.890966s, f: append, value: 72 }
  - { id: o73, client: c2, at: 38.711248s, f: append, value: 73 }
  - { id: o74, client: c1, at: 39.374902s, f: append, value: 74 }
  - { id: o75, client: c3, at: 39.781109s, f: append, value: 75 }
  - { id: o76, client: c3, at: 39.839423s, f: read }
  - { id: o77, client: c1, at: 39.933666s, f: read }
  - { id: o78, client: c2, at: 39.961282s, f: read }
  - { id: o79, client: c3, at: 40.454422s, f: append, value: 79 }
  - { id: o80, client: c3, at: 40.874811s, f: append, value: 80 }
  - { id: o81, client: c2, at: 41.31513s, f: append, value: 81 }
  - { id: o82, client: c3, at: 41.325358s, f: read }
  - { id: o83, client: c2, at: 41.407535s, f: append, value: 83 }
  - { id: o84, client: c1, at: 42.226199s, f: read }
  - { id: o85, client: c2, at: 42.267273s, f: read }
  - { id: o86, client: c1, at: 42.673197s, f: append, value: 86 }
  - { id: o87, client: c2, at: 42.780238s, f: read }
  - { id: o88, client: c3, at: 42.911059s, f: append, value: 88 }
  - { id: o89, client: c2, at: 43.9309s, f: read }
  - { id: o90, client: c2, at: 44.593879s, f: append, value: 90 }
  - { id: o91, client: c1, at: 44.611918s, f: append, value: 91 }
  - { id: o92, client: c2, at: 45.040226s, f: append, value: 92 }
  - { id: o93, client: c1, at: 45.123494s, f: read }
  - { id: o94, client: c2, at: 45.412193s, f: append, value: 94 }
  - { id: o95, client: c3, at: 45.46653s, f: read }
  - { id: o96, client: c1, at: 45.879246s, f: read }
  - { id: o97, client: c2, at: 45.986186s, f: read }
  - { id: o98, client: c3, at: 46.234638s, f: append, value: 98 }
  - { id: o99, client: c2, at: 46.625274s, f: append, value: 99 }
  - { id: o100, client: c1, at: 46.778582s, f: read }
