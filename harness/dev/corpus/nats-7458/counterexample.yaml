# liveness is violated: c3 (asking: append 79000003) was not answered within 1m after everything had healed at 45.39s, except with errors; the last error was: error 0 of nats3: context deadline exceeded
format: 12
edition: 15
violated: liveness
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:150be820443c8257"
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
heal: 41.15s
faults:
  - { name: tolerated-delay.1, delay-thread: nats3, count: 2, pick: 358486, extra: 4ms, at: 1.15s, for: 40s }
plan:
  - { id: o1, client: c1, at: 1.15s, f: read }
  - { id: o2, client: c3, at: 1.15s, f: append, value: 2 }
  - { id: o3, client: c1, at: 1.15s, f: read }
  - { id: o4, client: c3, at: 1.15s, f: read }
  - { id: o5, client: c1, at: 1.15s, f: read }
  - { id: o6, client: c1, at: 1.15s, f: read }
  - { id: o7, client: c2, at: 1.15s, f: read }
  - { id: o8, client: c2, at: 1.15s, f: append, value: 8 }
  - { id: o9, client: c3, at: 1.15s, f: read }
  - { id: o10, client: c3, at: 1.15s, f: read }
  - { id: o11, client: c3, at: 1.15s, f: append, value: 11 }
  - { id: o12, client: c1, at: 1.15s, f: append, value: 12 }
  - { id: o13, client: c1, at: 1.15s, f: append, value: 13 }
  - { id: o14, client: c2, at: 1.15s, f: read }
  - { id: o15, client: c1, at: 1.15s, f: read }
  - { id: o16, client: c3, at: 1.15s, f: read }
  - { id: o17, client: c3, at: 1.15s, f: append, value: 17 }
  - { id: o18, client: c3, at: 1.15s, f: read }
  - { id: o19, client: c2, at: 1.15s, f: read }
  - { id: o20, client: c3, at: 1.15s, f: append, value: 20 }
  - { id: o21, client: c3, at: 1.15s, f: append, value: 21 }
  - { id: o22, client: c2, at: 1.15s, f: append, value: 22 }
  - { id: o23, client: c3, at: 1.15s, f: append, value: 23 }
  - { id: o24, client: c1, at: 1.15s, f: append, value: 24 }
  - { id: o25, client: c3, at: 1.15s, f: read }
  - { id: o26, client: c2, at: 1.15s, f: append, value: 26 }
  - { id: o27, client: c3, at: 1.15s, f: append, value: 27 }
  - { id: o28, client: c1, at: 1.15s, f: read }
  - { id: o29, client: c1, at: 1.15s, f: read }
  - { id: o30, client: c2, at: 1.15s, f: append, value: 30 }
  - { id: o31, client: c2, at: 1.15s, f: read }
  - { id: o32, client: c3, at: 1.15s, f: append, value: 32 }
  - { id: o33, client: c2, at: 1.15s, f: append, value: 33 }
  - { id: o34, client: c1, at: 1.15s, f: read }
  - { id: o35, client: c1, at: 1.15s, f: read }
  - { id: o36, client: c3, at: 1.15s, f: append, value: 36 }
  - { id: o37, client: c2, at: 1.15s, f: append, value: 37 }
  - { id: o38, client: c3, at: 1.15s, f: append, value: 38 }
  - { id: o39, client: c2, at: 1.15s, f: append, value: 39 }
  - { id: o40, client: c1, at: 1.15s, f: read }
  - { id: o41, client: c3, at: 1.15s, f: append, value: 41 }
  - { id: o42, client: c3, at: 1.15s, f: read }
  - { id: o43, client: c1, at: 1.15s, f: append, value: 43 }
  - { id: o44, client: c3, at: 1.15s, f: read }
  - { id: o45, client: c1, at: 1.15s, f: append, value: 45 }
  - { id: o46, client: c2, at: 1.15s, f: append, value: 46 }
  - { id: o47, client: c1, at: 1.15s, f: append, value: 47 }
  - { id: o48, client: c1, at: 11.15s, f: append, value: 48 }
  - { id: o49, client: c2, at: 11.15s, f: read }
  - { id: o50, client: c2, at: 11.15s, f: append, value: 50 }
  - { id: o51, client: c3, at: 11.15s, f: read }
  - { id: o52, client: c3, at: 11.15s, f: read }
  - { id: o53, client: c3, at: 11.15s, f: read }
  - { id: o54, client: c3, at: 11.15s, f: append, value: 54 }
  - { id: o55, client: c1, at: 11.15s, f: read }
  - { id: o56, client: c3, at: 11.15s, f: read }
  - { id: o57, client: c1, at: 11.15s, f: read }
  - { id: o58, client: c1, at: 11.15s, f: append, value: 58 }
  - { id: o59, client: c2, at: 11.15s, f: read }
  - { id: o60, client: c2, at: 11.15s, f: append, value: 60 }
  - { id: o61, client: c2, at: 11.15s, f: append, value: 61 }
  - { id: o62, client: c2, at: 11.15s, f: read }
  - { id: o63, client: c3, at: 11.15s, f: append, value: 63 }
  - { id: o64, client: c2, at: 11.15s, f: append, value: 64 }
  - { id: o65, client: c1, at: 11.15s, f: append, value: 65 }
  - { id: o66, client: c1, at: 11.15s, f: read }
  - { id: o67, client: c1, at: 11.15s, f: append, value: 67 }
  - { id: o68, client: c2, at: 11.15s, f: read }
  - { id: o69, client: c3, at: 11.15s, f: append, value: 69 }
  - { id: o70, client: c1, at: 11.15s, f: append, value: 70 }
  - { id: o71, client: c3, at: 11.15s, f: read }
  - { id: o72, client: c3, at: 11.15s, f: read }
  - { id: o73, client: c3, at: 11.15s, f: read }
  - { id: o74, client: c3, at: 11.15s, f: read }
  - { id: o75, client: c1, at: 11.15s, f: read }
  - { id: o76, client: c2, at: 11.15s, f: read }
  - { id: o77, client: c1, at: 11.15s, f: read }
  - { id: o78, client: c3, at: 11.15s, f: read }
  - { id: o79, client: c2, at: 11.15s, f: append, value: 79 }
  - { id: o80, client: c2, at: 11.15s, f: read }
  - { id: o81, client: c3, at: 11.15s, f: append, value: 81 }
  - { id: o82, client: c3, at: 11.15s, f: read }
  - { id: o83, client: c1, at: 11.15s, f: read }
  - { id: o84, client: c2, at: 11.15s, f: read }
  - { id: o85, client: c1, at: 11.15s, f: append, value: 85 }
  - { id: o86, client: c1, at: 11.15s, f: append, value: 86 }
  - { id: o87, client: c3, at: 11.15s, f: append, value: 87 }
  - { id: o88, client: c2, at: 11.15s, f: read }
  - { id: o89, client: c2, at: 11.15s, f: read }
  - { id: o90, client: c2, at: 11.15s, f: read }
  - { id: o91, client: c2, at: 11.15s, f: append, value: 91 }
  - { id: o92, client: c3, at: 11.15s, f: read }
  - { id: o93, client: c1, at: 11.15s, f: read }
  - { id: o94, client: c2, at: 11.15s, f: append, value: 94 }
  - { id: o95, client: c2, at: 11.15s, f: read }
  - { id: o96, client: c2, at: 11.15s, f: append, value: 96 }
  - { id: o97, client: c3, at: 11.15s, f: append, value: 97 }
  - { id: o98, client: c2, at: 11.15s, f: read }
  - { id: o99, client: c3, at: 11.15s, f: append, value: 99 }
  - { id: o100, client: c2, at: 11.15s, f: append, value: 100 }
  - { id: o101, client: c3, at: 11.15s, f: append, value: 101 }
  - { id: o102, client: c3, at: 11.15s, f: read }
  - { id: o103, client: c2, at: 11.15s, f: read }
  - { id: o104, client: c2, at: 21.15s, f: read }
  - { id: o105, client: c3, at: 21.15s, f: read }
  - { id: o106, client: c1, at: 21.15s, f: read }
  - { id: o107, client: c2, at: 21.15s, f: append, value: 107 }
  - { id: o108, client: c2, at: 21.15s, f: read }
  - { id: o109, client: c1, at: 21.15s, f: read }
  - { id: o110, client: c3, at: 21.15s, f: append, value: 110 }
  - { id: o111, client: c2, at: 21.15s, f: read }
  - { id: o112, client: c2, at: 21.15s, f: read }
  - { id: o113, client: c1, at: 21.15s, f: append, value: 113 }
  - { id: o114, client: c1, at: 21.15s, f: append, value: 114 }
  - { id: o115, client: c2, at: 21.15s, f: append, value: 115 }
  - { id: o116, client: c3, at: 21.15s, f: read }
  - { id: o117, client: c3, at: 21.15s, f: append, value: 117 }
  - { id: o118, client: c1, at: 21.15s, f: read }
  - { id: o119, client: c1, at: 21.15s, f: read }
  - { id: o120, client: c2, at: 21.15s, f: read }
  - { id: o121, client: c3, at: 21.15s, f: append, value: 121 }
  - { id: o122, client: c2, at: 21.15s, f: read }
  - { id: o123, client: c3, at: 21.15s, f: read }
  - { id: o124, client: c2, at: 21.15s, f: read }
  - { id: o125, client: c1, at: 21.15s, f: read }
  - { id: o126, client: c2, at: 21.15s, f: append, value: 126 }
  - { id: o127, client: c1, at: 21.15s, f: read }
  - { id: o128, client: c3, at: 21.15s, f: append, value: 128 }
  - { id: o129, client: c2, at: 21.15s, f: read }
  - { id: o130, client: c2, at: 21.15s, f: append, value: 130 }
  - { id: o131, client: c1, at: 21.15s, f: read }
  - { id: o132, client: c1, at: 21.15s, f: read }
  - { id: o133, client: c1, at: 21.15s, f: read }
  - { id: o134, client: c2, at: 21.15s, f: read }
  - { id: o135, client: c3, at: 21.15s, f: append, value: 135 }
  - { id: o136, client: c2, at: 21.15s, f: append, value: 136 }
  - { id: o137, client: c2, at: 21.15s, f: append, value: 137 }
  - { id: o138, client: c3, at: 21.15s, f: append, value: 138 }
  - { id: o139, client: c1, at: 21.15s, f: read }
  - { id: o140, client: c3, at: 21.15s, f: append, value: 140 }
  - { id: o141, client: c2, at: 21.15s, f: read }
  - { id: o142, client: c3, at: 21.15s, f: append, value: 142 }
  - { id: o143, client: c2, at: 21.15s, f: append, value: 143 }
  - { id: o144, client: c2, at: 21.15s, f: append, value: 144 }
  - { id: o145, client: c3, at: 21.15s, f: read }
  - { id: o146, client: c3, at: 21.15s, f: append, value: 146 }
  - { id: o147, client: c2, at: 21.15s, f: append, value: 147 }
  - { id: o148, client: c1, at: 21.15s, f: read }
  - { id: o149, client: c2, at: 21.15s, f: read }
  - { id: o150, client: c2, at: 21.15s, f: append, value: 150 }
  - { id: o151, client: c2, at: 31.15s, f: append, value: 151 }
  - { id: o152, client: c2, at: 31.15s, f: read }
  - { id: o153, client: c1, at: 31.15s, f: append, value: 153 }
  - { id: o154, client: c2, at: 31.15s, f: append, value: 154 }
  - { id: o155, client: c2, at: 31.15s, f: read }
  - { id: o156, client: c2, at: 31.15s, f: read }
  - { id: o157, client: c2, at: 31.15s, f: append, value: 157 }
  - { id: o158, client: c2, at: 31.15s, f: append, value: 158 }
  - { id: o159, client: c3, at: 31.15s, f: append, value: 159 }
  - { id: o160, client: c2, at: 31.15s, f: read }
  - { id: o161, client: c2, at: 31.15s, f: read }
  - { id: o162, client: c3, at: 31.15s, f: append, value: 162 }
  - { id: o163, client: c3, at: 31.15s, f: append, value: 163 }
  - { id: o164, client: c2, at: 31.15s, f: read }
  - { id: o165, client: c3, at: 31.15s, f: append, value: 165 }
  - { id: o166, client: c1, at: 31.15s, f: read }
  - { id: o167, client: c1, at: 31.15s, f: read }
  - { id: o168, client: c3, at: 31.15s, f: read }
  - { id: o169, client: c1, at: 31.15s, f: read }
  - { id: o170, client: c2, at: 31.15s, f: append, value: 170 }
  - { id: o171, client: c1, at: 31.15s, f: read }
  - { id: o172, client: c1, at: 31.15s, f: append, value: 172 }
  - { id: o173, client: c3, at: 31.15s, f: read }
  - { id: o174, client: c1, at: 31.15s, f: append, value: 174 }
  - { id: o175, client: c2, at: 31.15s, f: append, value: 175 }
  - { id: o176, client: c1, at: 31.15s, f: append, value: 176 }
  - { id: o177, client: c3, at: 31.15s, f: read }
  - { id: o178, client: c1, at: 31.15s, f: read }
  - { id: o179, client: c1, at: 31.15s, f: append, value: 179 }
  - { id: o180, client: c3, at: 31.15s, f: append, value: 180 }
  - { id: o181, client: c3, at: 31.15s, f: read }
  - { id: o182, client: c1, at: 31.15s, f: read }
  - { id: o183, client: c3, at: 31.15s, f: read }
  - { id: o184, client: c2, at: 31.15s, f: append, value: 184 }
  - { id: o185, client: c3, at: 31.15s, f: append, value: 185 }
  - { id: o186, client: c3, at: 31.15s, f: append, value: 186 }
  - { id: o187, client: c1, at: 31.15s, f: append, value: 187 }
  - { id: o188, client: c1, at: 31.15s, f: append, value: 188 }
  - { id: o189, client: c1, at: 31.15s, f: append, value: 189 }
  - { id: o190, client: c2, at: 31.15s, f: read }
  - { id: o191, client: c3, at: 31.15s, f: append, value: 191 }
  - { id: o192, client: c3, at: 31.15s, f: append, value: 192 }
  - { id: o193, client: c3, at: 31.15s, f: read }
  - { id: o194, client: c2, at: 31.15s, f: append, value: 194 }
  - { id: o195, client: c3, at: 31.15s, f: append, value: 195 }
  - { id: o196, client: c2, at: 31.15s, f: append, value: 196 }
  - { id: o197, client: c2, at: 31.15s, f: read }
  - { id: o198, client: c2, at: 31.15s, f: append, value: 198 }
  - { id: o199, client: c2, at: 31.15s, f: read }
  - { id: o200, client: c3, at: 31.15s, f: append, value: 200 }
