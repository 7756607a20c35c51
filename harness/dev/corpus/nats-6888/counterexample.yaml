# liveness is violated: c1 (asking: append 146000001), c2 (asking: append 146000002), c3 (asking: append 146000003) were not answered within 1m after everything had healed at 46.83s, except with errors; the last error was: error 0 of nats1: nats: no response from stream
format: 12
edition: 15
violated: liveness
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:e723adaeada82c31"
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
seed: 14
ending: quiet-first
watch: short
heal: 46.83s
faults:
  - { name: kill-1.10, kill: nats2, between: handlers, before: { receive: refused, by: nats2, nth: 3 }, for: 6.345ms }
  - { name: kill-1.13, kill: nats3, between: handlers, before: { timer: any, by: nats3, nth: 427 }, for: 757.5ms }
  - { name: kill-1.16, kill: nats3, between: handlers, before: { receive: end, by: nats3, nth: 50 }, for: 2.066s }
  - { name: kill-1.18, kill: nats1, between: handlers, before: { timer: any, by: nats1, nth: 1009 }, for: 12.94ms }
  - { name: kill-1.19, kill: nats1, between: handlers, before: { receive: end, by: nats1, nth: 32 }, for: 21.32ms }
  - { name: kill-1.5, kill: nats1, between: handlers, after: { write: "/data/jetstream/$SYS/_js_/_meta_/snapshots/snap.2.6", by: nats1, nth: 2 }, for: 546.5ms }
  - { name: kill-1.6, kill: nats1, between: handlers, before: { receive: accept, by: nats1, nth: 33 }, for: 14.21ms }
  - { name: kill-1.7, kill: nats2, between: handlers, before: { receive: accept, by: nats2, nth: 15 }, for: 5.655ms }
  - { name: kill-1.8, kill: nats3, cut: { handler: message connect, after: 1 }, before: { receive: connect, by: nats3, nth: 1 }, for: 84.35ms }
  - { name: kill-1.1, kill: nats1, between: any, at: 8.83751s, for: 261.5ms }
  - { name: kill-1.2, kill: nats1, between: handlers, at: 10.849335s, for: 26.69ms }
  - { name: kill-1.3, kill: nats3, between: any, at: 12.852191s, for: 6.25ms }
  - { name: kill-1.4, kill: nats3, between: handlers, at: 14.860599s, for: 8.755ms }
  - { name: kill-1.9, kill: nats3, between: handlers, at: 24.908127s, for: 805.5ms }
  - { name: kill-1.11, kill: nats2, between: handlers, at: 28.919573s, for: 1.463s }
  - { name: kill-1.12, kill: nats2, between: handlers, at: 30.922988s, for: 177.1ms }
  - { name: kill-1.14, kill: nats3, between: any, at: 34.935167s, for: 5.685ms }
  - { name: kill-1.15, kill: nats1, between: handlers, at: 36.941128s, for: 14.87ms }
  - { name: kill-1.17, kill: nats1, between: handlers, at: 40.953128s, for: 583ms }
plan:
  - { id: o1, client: c1, at: 7.079949s, f: append, value: 1 }
  - { id: o2, client: c3, at: 7.758467s, f: append, value: 2 }
  - { id: o3, client: c3, at: 7.823741s, f: append, value: 3 }
  - { id: o4, client: c2, at: 8.065457s, f: read }
  - { id: o5, client: c3, at: 8.299844s, f: append, value: 5 }
  - { id: o6, client: c1, at: 8.640769s, f: read }
  - { id: o7, client: c2, at: 10.424623s, f: read }
  - { id: o8, client: c1, at: 10.699614s, f: append, value: 8 }
  - { id: o9, client: c1, at: 11.043547s, f: read }
  - { id: o10, client: c1, at: 11.121073s, f: read }
  - { id: o11, client: c3, at: 11.599308s, f: append, value: 11 }
  - { id: o12, client: c2, at: 11.752789s, f: append, value: 12 }
  - { id: o13, client: c3, at: 12.327845s, f: append, value: 13 }
  - { id: o14, client: c3, at: 12.617979s, f: append, value: 14 }
  - { id: o15, client: c2, at: 13.233409s, f: append, value: 15 }
  - { id: o16, client: c1, at: 13.974851s, f: append, value: 16 }
  - { id: o17, client: c1, at: 14.483486s, f: read }
  - { id: o18, client: c3, at: 15.368615s, f: read }
  - { id: o19, client: c2, at: 15.3993s, f: read }
  - { id: o20, client: c3, at: 16.152426s, f: read }
  - { id: o21, client: c2, at: 16.646479s, f: read }
  - { id: o22, client: c3, at: 17.178446s, f: read }
  - { id: o23, client: c1, at: 17.48513s, f: read }
  - { id: o24, client: c3, at: 17.489541s, f: append, value: 24 }
  - { id: o25, client: c1, at: 17.509647s, f: read }
  - { id: o26, client: c2, at: 18.173003s, f: read }
  - { id: o27, client: c2, at: 18.475084s, f: read }
  - { id: o28, client: c1, at: 18.829439s, f: append, value: 28 }
  - { id: o29, client: c3, at: 19.489656s, f: read }
  - { id: o30, client: c1, at: 19.694474s, f: read }
  - { id: o31, client: c2, at: 20.4078s, f: read }
  - { id: o32, client: c1, at: 20.568108s, f: read }
  - { id: o33, client: c2, at: 21.056523s, f: read }
  - { id: o34, client: c2, at: 21.367309s, f: read }
  - { id: o35, client: c2, at: 21.600152s, f: read }
  - { id: o36, client: c3, at: 22.300201s, f: read }
  - { id: o37, client: c3, at: 22.71671s, f: append, value: 37 }
  - { id: o38, client: c1, at: 22.995099s, f: append, value: 38 }
  - { id: o39, client: c3, at: 23.36063s, f: append, value: 39 }
  - { id: o40, client: c1, at: 24.141503s, f: read }
  - { id: o41, client: c3, at: 24.14413s, f: read }
  - { id: o42, client: c1, at: 24.455743s, f: read }
  - { id: o43, client: c3, at: 25.255415s, f: read }
  - { id: o44, client: c1, at: 25.307454s, f: read }
  - { id: o45, client: c1, at: 25.54181s, f: read }
  - { id: o46, client: c1, at: 25.616792s, f: append, value: 46 }
  - { id: o47, client: c3, at: 25.714308s, f: read }
  - { id: o48, client: c2, at: 26.549467s, f: read }
  - { id: o49, client: c3, at: 26.781247s, f: read }
  - { id: o50, client: c3, at: 27.035718s, f: append, value: 50 }
  - { id: o51, client: c2, at: 27.246842s, f: read }
  - { id: o52, client: c2, at: 27.978921s, f: read }
  - { id: o53, client: c1, at: 28.048537s, f: append, value: 53 }
  - { id: o54, client: c2, at: 28.307572s, f: read }
  - { id: o55, client: c1, at: 28.52148s, f: read }
  - { id: o56, client: c3, at: 29.750999s, f: read }
  - { id: o57, client: c2, at: 29.758449s, f: append, value: 57 }
  - { id: o58, client: c3, at: 29.817695s, f: append, value: 58 }
  - { id: o59, client: c3, at: 29.829193s, f: append, value: 59 }
  - { id: o60, client: c2, at: 30.06254s, f: append, value: 60 }
  - { id: o61, client: c1, at: 30.392793s, f: read }
  - { id: o62, client: c3, at: 30.87891s, f: append, value: 62 }
  - { id: o63, client: c3, at: 31.027062s, f: read }
  - { id: o64, client: c3, at: 31.687669s, f: append, value: 64 }
  - { id: o65, client: c1, at: 32.304275s, f: read }
  - { id: o66, client: c1, at: 32.515489s, f: read }
  - { id: o67, client: c3, at: 33.3328s, f: append, value: 67 }
  - { id: o68, client: c1, at: 34.507356s, f: read }
  - { id: o69, client: c3, at: 35.86953s, f: append, value: 69 }
  - { id: o70, client: c2, at: 35.908861s, f: append, value: 70 }
  - { id: o71, client: c3, at: 35.99598s, f: read }
  - { id: o72, client: c2, at: 36.365173s, f: read }
  - { id: o73, client: c2, at: 36.874576s, f: read }
  - { id: o74, client: c2, at: 37.074002s, f: append, value: 74 }
  - { id: o75, client: c2, at: 37.784174s, f: append, value: 75 }
  - { id: o76, client: c1, at: 37.954483s, f: append, value: 76 }
  - { id: o77, client: c2, at: 38.342189s, f: read }
  - { id: o78, client: c3, at: 38.522889s, f: append, value: 78 }
  - { id: o79, client: c1, at: 39.058693s, f: append, value: 79 }
  - { id: o80, client: c2, at: 39.417766s, f: append, value: 80 }
  - { id: o81, client: c3, at: 39.832808s, f: append, value: 81 }
  - { id: o82, client: c1, at: 40.580113s, f: read }
  - { id: o83, client: c1, at: 40.789672s, f: read }
  - { id: o84, client: c1, at: 40.856315s, f: read }
  - { id: o85, client: c3, at: 42.400978s, f: read }
  - { id: o86, client: c1, at: 42.597923s, f: read }
  - { id: o87, client: c3, at: 42.868564s, f: append, value: 87 }
  - { id: o88, client: c1, at: 43.00905s, f: append, value: 88 }
  - { id: o89, client: c1, at: 43.907963s, f: append, value: 89 }
  - { id: o90, client: c3, at: 43.943932s, f: append, value: 90 }
  - { id: o91, client: c2, at: 43.97118s, f: append, value: 91 }
  - { id: o92, client: c1, at: 44.127197s, f: append, value: 92 }
  - { id: o93, client: c1, at: 44.196058s, f: read }
  - { id: o94, client: c1, at: 44.206592s, f: append, value: 94 }
  - { id: o95, client: c3, at: 44.639099s, f: append, value: 95 }
  - { id: o96, client: c1, at: 44.811237s, f: read }
  - { id: o97, client: c3, at: 44.921076s, f: append, value: 97 }
  - { id: o98, client: c3, at: 44.94108s, f: append, value: 98 }
  - { id: o99, client: c1, at: 45.77783s, f: read }
  - { id: o100, client: c3, at: 46.481244s, f: read }
