# starts is violated: raft2 does not serve again: 2m after the faults have ended, it still does not listen on port 7000; its process listens on 7800, and last printed:   at Records.main(Records.java:71)
format: 6
description: jgroups-raft starts again after a kill
app: "./records.app.ts"
env: { MAX_LOG_SIZE: "40" }
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 40, within: 20s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 112
heal: 22.6s
faults:
  - { name: tolerated-kill.1, kill: raft2, between: handlers, before: { step: rare, by: raft2, nth: 1, from: 4.063544s }, for: 3.088ms }
  - { name: tolerated-kill.2, kill: raft2, between: handlers, before: { step: rare, by: raft2, nth: 1, from: 10.07455s }, for: 2.047ms }
  - { name: tolerated-kill.3, kill: raft2, between: handlers, before: { step: rare, by: raft2, nth: 1, from: 14.175338s }, for: 2.547ms }
plan:
  - { id: o1, client: c2, at: 2.913883s, f: append, value: 1 }
  - { id: o2, client: c1, at: 2.917146s, f: append, value: 2 }
  - { id: o3, client: c1, at: 2.925826s, f: append, value: 3 }
  - { id: o4, client: c1, at: 3.059223s, f: append, value: 4 }
  - { id: o5, client: c3, at: 3.315479s, f: read }
  - { id: o6, client: c3, at: 3.406737s, f: read }
  - { id: o7, client: c1, at: 3.445499s, f: read }
  - { id: o8, client: c3, at: 3.975766s, f: append, value: 8 }
  - { id: o9, client: c3, at: 4.286593s, f: append, value: 9 }
  - { id: o10, client: c1, at: 4.302187s, f: read }
  - { id: o11, client: c3, at: 4.366357s, f: append, value: 11 }
  - { id: o12, client: c1, at: 4.406106s, f: read }
  - { id: o13, client: c2, at: 4.421427s, f: append, value: 13 }
  - { id: o14, client: c1, at: 4.818832s, f: append, value: 14 }
  - { id: o15, client: c3, at: 4.96792s, f: append, value: 15 }
  - { id: o16, client: c1, at: 5.282915s, f: read }
  - { id: o17, client: c2, at: 5.625623s, f: append, value: 17 }
  - { id: o18, client: c2, at: 5.711925s, f: append, value: 18 }
  - { id: o19, client: c1, at: 5.797832s, f: read }
  - { id: o20, client: c3, at: 5.866431s, f: read }
  - { id: o21, client: c3, at: 5.910187s, f: read }
  - { id: o22, client: c2, at: 5.929343s, f: read }
  - { id: o23, client: c3, at: 6.02927s, f: read }
  - { id: o24, client: c2, at: 6.102995s, f: read }
  - { id: o25, client: c1, at: 6.123764s, f: append, value: 25 }
  - { id: o26, client: c3, at: 6.501647s, f: append, value: 26 }
  - { id: o27, client: c3, at: 6.601138s, f: append, value: 27 }
  - { id: o28, client: c2, at: 6.674575s, f: read }
  - { id: o29, client: c1, at: 6.888695s, f: append, value: 29 }
  - { id: o30, client: c3, at: 6.925011s, f: append, value: 30 }
  - { id: o31, client: c3, at: 6.946599s, f: append, value: 31 }
  - { id: o32, client: c1, at: 7.078605s, f: append, value: 32 }
  - { id: o33, client: c3, at: 7.184596s, f: read }
  - { id: o34, client: c2, at: 7.196953s, f: read }
  - { id: o35, client: c3, at: 7.258212s, f: append, value: 35 }
  - { id: o36, client: c1, at: 7.558696s, f: read }
  - { id: o37, client: c3, at: 7.67558s, f: read }
  - { id: o38, client: c3, at: 7.677121s, f: append, value: 38 }
  - { id: o39, client: c2, at: 7.83679s, f: append, value: 39 }
  - { id: o40, client: c1, at: 8.185275s, f: read }
  - { id: o41, client: c2, at: 8.275575s, f: read }
  - { id: o42, client: c2, at: 8.405817s, f: read }
  - { id: o43, client: c1, at: 8.567196s, f: append, value: 43 }
  - { id: o44, client: c1, at: 8.775778s, f: append, value: 44 }
  - { id: o45, client: c1, at: 8.817609s, f: append, value: 45 }
  - { id: o46, client: c3, at: 9.510181s, f: append, value: 46 }
  - { id: o47, client: c1, at: 9.616802s, f: read }
  - { id: o48, client: c3, at: 9.85809s, f: read }
  - { id: o49, client: c3, at: 10.008988s, f: append, value: 49 }
  - { id: o50, client: c2, at: 10.123688s, f: append, value: 50 }
  - { id: o51, client: c2, at: 10.223608s, f: read }
  - { id: o52, client: c1, at: 10.291437s, f: append, value: 52 }
  - { id: o53, client: c3, at: 11.79983s, f: append, value: 53 }
  - { id: o54, client: c3, at: 11.969585s, f: append, value: 54 }
  - { id: o55, client: c2, at: 11.976742s, f: append, value: 55 }
  - { id: o56, client: c2, at: 12.001864s, f: read }
  - { id: o57, client: c3, at: 12.032081s, f: read }
  - { id: o58, client: c2, at: 12.50557s, f: read }
  - { id: o59, client: c2, at: 12.625821s, f: read }
  - { id: o60, client: c3, at: 12.629119s, f: read }
  - { id: o61, client: c3, at: 12.902809s, f: append, value: 61 }
  - { id: o62, client: c3, at: 12.939709s, f: append, value: 62 }
  - { id: o63, client: c1, at: 13.134351s, f: read }
  - { id: o64, client: c3, at: 13.29356s, f: read }
  - { id: o65, client: c1, at: 13.391155s, f: append, value: 65 }
  - { id: o66, client: c2, at: 13.471646s, f: read }
  - { id: o67, client: c1, at: 13.86689s, f: read }
  - { id: o68, client: c1, at: 13.913639s, f: append, value: 68 }
  - { id: o69, client: c2, at: 14.003146s, f: append, value: 69 }
  - { id: o70, client: c1, at: 14.046764s, f: append, value: 70 }
  - { id: o71, client: c3, at: 14.113531s, f: append, value: 71 }
  - { id: o72, client: c1, at: 14.212241s, f: append, value: 72 }
  - { id: o73, client: c1, at: 14.427378s, f: append, value: 73 }
  - { id: o74, client: c2, at: 14.467247s, f: read }
  - { id: o75, client: c2, at: 14.484398s, f: read }
  - { id: o76, client: c3, at: 14.833571s, f: append, value: 76 }
  - { id: o77, client: c1, at: 15.048353s, f: append, value: 77 }
  - { id: o78, client: c3, at: 15.090244s, f: read }
  - { id: o79, client: c1, at: 15.105392s, f: append, value: 79 }
  - { id: o80, client: c3, at: 15.118062s, f: append, value: 80 }
  - { id: o81, client: c2, at: 15.137806s, f: append, value: 81 }
  - { id: o82, client: c2, at: 15.177714s, f: append, value: 82 }
  - { id: o83, client: c3, at: 15.337623s, f: append, value: 83 }
  - { id: o84, client: c1, at: 15.522463s, f: append, value: 84 }
  - { id: o85, client: c3, at: 15.652581s, f: read }
  - { id: o86, client: c3, at: 15.894644s, f: append, value: 86 }
  - { id: o87, client: c1, at: 15.982144s, f: read }
  - { id: o88, client: c1, at: 16.001098s, f: append, value: 88 }
  - { id: o89, client: c1, at: 16.386901s, f: append, value: 89 }
  - { id: o90, client: c2, at: 16.45639s, f: read }
  - { id: o91, client: c2, at: 16.744791s, f: read }
  - { id: o92, client: c1, at: 16.885773s, f: read }
  - { id: o93, client: c3, at: 17.097383s, f: append, value: 93 }
  - { id: o94, client: c3, at: 17.483463s, f: read }
  - { id: o95, client: c1, at: 17.673579s, f: read }
  - { id: o96, client: c3, at: 17.834906s, f: read }
  - { id: o97, client: c1, at: 17.884653s, f: read }
  - { id: o98, client: c1, at: 17.967937s, f: read }
  - { id: o99, client: c3, at: 18.318567s, f: append, value: 99 }
  - { id: o100, client: c2, at: 18.338315s, f: append, value: 100 }
  - { id: o101, client: c2, at: 18.350697s, f: append, value: 101 }
  - { id: o102, client: c2, at: 18.503584s, f: append, value: 102 }
  - { id: o103, client: c3, at: 18.536924s, f: read }
  - { id: o104, client: c3, at: 18.809514s, f: read }
  - { id: o105, client: c2, at: 18.830604s, f: read }
  - { id: o106, client: c2, at: 18.841037s, f: read }
  - { id: o107, client: c2, at: 19.479123s, f: read }
  - { id: o108, client: c2, at: 19.518149s, f: append, value: 108 }
  - { id: o109, client: c2, at: 19.884284s, f: read }
  - { id: o110, client: c3, at: 19.93689s, f: read }
  - { id: o111, client: c3, at: 20.352176s, f: read }
  - { id: o112, client: c3, at: 20.582476s, f: read }
  - { id: o113, client: c1, at: 20.755785s, f: read }
  - { id: o114, client: c2, at: 20.795602s, f: append, value: 114 }
  - { id: o115, client: c2, at: 20.999894s, f: append, value: 115 }
  - { id: o116, client: c3, at: 21.435986s, f: append, value: 116 }
  - { id: o117, client: c1, at: 21.635069s, f: read }
  - { id: o118, client: c2, at: 22.312463s, f: read }
  - { id: o119, client: c1, at: 22.430737s, f: read }
  - { id: o120, client: c2, at: 22.541402s, f: append, value: 120 }
