# liveness is violated: c1 (asking: read z) was not answered within 20s after everything had healed at 5.03495s, except with errors; the last error was: MOVED 8157 10.0.0.3:6379
format: 12
edition: 15
violated: liveness
found-in: { file: valkey-owner-aimed.yaml }
description: every slot has an owner after a partition
app: "./moving.app.ts"
nodes: [valkey1, valkey2, valkey3]
clients: { names: [c1], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  key-value: { operations: 150, within: 3s, mix: { read: 0, write: 1, cas: 0 }, values: unique, keys: 3 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 103
ending: requests-first
watch: short
heal: 4.4s
faults:
  - { name: partition-1, partition: [[valkey3], [valkey1, valkey2]], at: 1.5s, for: 432.163ms }
  - { name: partition-2, partition: [[valkey2], [valkey1, valkey3]], at: 2.4s, for: 279.595ms }
  - { name: partition-3, partition: [[valkey2], [valkey1, valkey3]], at: 3.4s, for: 521.488ms }
plan:
  - { id: o1, client: c1, at: 1.41305s, f: write, key: z, value: 1 }
  - { id: o2, client: c1, at: 1.435472s, f: write, key: x, value: 2 }
  - { id: o3, client: c1, at: 1.441607s, f: write, key: z, value: 3 }
  - { id: o4, client: c1, at: 1.4563s, f: write, key: "y", value: 4 }
  - { id: o5, client: c1, at: 1.457128s, f: write, key: "y", value: 5 }
  - { id: o6, client: c1, at: 1.543985s, f: write, key: z, value: 6 }
  - { id: o7, client: c1, at: 1.553852s, f: write, key: x, value: 7 }
  - { id: o8, client: c1, at: 1.601192s, f: write, key: x, value: 8 }
  - { id: o9, client: c1, at: 1.652796s, f: write, key: z, value: 9 }
  - { id: o10, client: c1, at: 1.660546s, f: write, key: "y", value: 10 }
  - { id: o11, client: c1, at: 1.668091s, f: write, key: x, value: 11 }
  - { id: o12, client: c1, at: 1.670692s, f: write, key: z, value: 12 }
  - { id: o13, client: c1, at: 1.675422s, f: write, key: "y", value: 13 }
  - { id: o14, client: c1, at: 1.675897s, f: write, key: x, value: 14 }
  - { id: o15, client: c1, at: 1.680725s, f: write, key: "y", value: 15 }
  - { id: o16, client: c1, at: 1.686211s, f: write, key: x, value: 16 }
  - { id: o17, client: c1, at: 1.698866s, f: write, key: z, value: 17 }
  - { id: o18, client: c1, at: 1.730461s, f: write, key: z, value: 18 }
  - { id: o19, client: c1, at: 1.835327s, f: write, key: z, value: 19 }
  - { id: o20, client: c1, at: 1.863712s, f: write, key: "y", value: 20 }
  - { id: o21, client: c1, at: 1.870082s, f: write, key: "y", value: 21 }
  - { id: o22, client: c1, at: 1.885153s, f: write, key: z, value: 22 }
  - { id: o23, client: c1, at: 1.898953s, f: write, key: "y", value: 23 }
  - { id: o24, client: c1, at: 1.940135s, f: write, key: "y", value: 24 }
  - { id: o25, client: c1, at: 1.95024s, f: write, key: "y", value: 25 }
  - { id: o26, client: c1, at: 1.99332s, f: write, key: z, value: 26 }
  - { id: o27, client: c1, at: 2.010229s, f: write, key: x, value: 27 }
  - { id: o28, client: c1, at: 2.060447s, f: write, key: z, value: 28 }
  - { id: o29, client: c1, at: 2.092415s, f: write, key: x, value: 29 }
  - { id: o30, client: c1, at: 2.120572s, f: write, key: "y", value: 30 }
  - { id: o31, client: c1, at: 2.134314s, f: write, key: z, value: 31 }
  - { id: o32, client: c1, at: 2.13734s, f: write, key: x, value: 32 }
  - { id: o33, client: c1, at: 2.161058s, f: write, key: "y", value: 33 }
  - { id: o34, client: c1, at: 2.205903s, f: write, key: z, value: 34 }
  - { id: o35, client: c1, at: 2.215793s, f: write, key: "y", value: 35 }
  - { id: o36, client: c1, at: 2.235431s, f: write, key: "y", value: 36 }
  - { id: o37, client: c1, at: 2.257579s, f: write, key: x, value: 37 }
  - { id: o38, client: c1, at: 2.258615s, f: write, key: z, value: 38 }
  - { id: o39, client: c1, at: 2.28752s, f: write, key: z, value: 39 }
  - { id: o40, client: c1, at: 2.296235s, f: write, key: x, value: 40 }
  - { id: o41, client: c1, at: 2.298171s, f: write, key: "y", value: 41 }
  - { id: o42, client: c1, at: 2.328167s, f: write, key: "y", value: 42 }
  - { id: o43, client: c1, at: 2.33023s, f: write, key: x, value: 43 }
  - { id: o44, client: c1, at: 2.348058s, f: write, key: "y", value: 44 }
  - { id: o45, client: c1, at: 2.35982s, f: write, key: z, value: 45 }
  - { id: o46, client: c1, at: 2.366162s, f: write, key: x, value: 46 }
  - { id: o47, client: c1, at: 2.382065s, f: write, key: z, value: 47 }
  - { id: o48, client: c1, at: 2.403051s, f: write, key: "y", value: 48 }
  - { id: o49, client: c1, at: 2.436135s, f: write, key: z, value: 49 }
  - { id: o50, client: c1, at: 2.438491s, f: write, key: "y", value: 50 }
  - { id: o51, client: c1, at: 2.445354s, f: write, key: z, value: 51 }
  - { id: o52, client: c1, at: 2.447628s, f: write, key: "y", value: 52 }
  - { id: o53, client: c1, at: 2.45894s, f: write, key: "y", value: 53 }
  - { id: o54, client: c1, at: 2.466357s, f: write, key: "y", value: 54 }
  - { id: o55, client: c1, at: 2.48605s, f: write, key: x, value: 55 }
  - { id: o56, client: c1, at: 2.508031s, f: write, key: "y", value: 56 }
  - { id: o57, client: c1, at: 2.511036s, f: write, key: z, value: 57 }
  - { id: o58, client: c1, at: 2.516929s, f: write, key: z, value: 58 }
  - { id: o59, client: c1, at: 2.522477s, f: write, key: x, value: 59 }
  - { id: o60, client: c1, at: 2.551978s, f: write, key: z, value: 60 }
  - { id: o61, client: c1, at: 2.552313s, f: write, key: x, value: 61 }
  - { id: o62, client: c1, at: 2.556899s, f: write, key: z, value: 62 }
  - { id: o63, client: c1, at: 2.559999s, f: write, key: z, value: 63 }
  - { id: o64, client: c1, at: 2.58835s, f: write, key: x, value: 64 }
  - { id: o65, client: c1, at: 2.594597s, f: write, key: x, value: 65 }
  - { id: o66, client: c1, at: 2.651291s, f: write, key: z, value: 66 }
  - { id: o67, client: c1, at: 2.675265s, f: write, key: "y", value: 67 }
  - { id: o68, client: c1, at: 2.67993s, f: write, key: "y", value: 68 }
  - { id: o69, client: c1, at: 2.724278s, f: write, key: x, value: 69 }
  - { id: o70, client: c1, at: 2.753656s, f: write, key: z, value: 70 }
  - { id: o71, client: c1, at: 2.791321s, f: write, key: z, value: 71 }
  - { id: o72, client: c1, at: 2.802306s, f: write, key: "y", value: 72 }
  - { id: o73, client: c1, at: 2.80514s, f: write, key: z, value: 73 }
  - { id: o74, client: c1, at: 2.814913s, f: write, key: z, value: 74 }
  - { id: o75, client: c1, at: 2.815121s, f: write, key: z, value: 75 }
  - { id: o76, client: c1, at: 2.880412s, f: write, key: x, value: 76 }
  - { id: o77, client: c1, at: 2.894447s, f: write, key: x, value: 77 }
  - { id: o78, client: c1, at: 2.908367s, f: write, key: z, value: 78 }
  - { id: o79, client: c1, at: 2.95909s, f: write, key: z, value: 79 }
  - { id: o80, client: c1, at: 2.974811s, f: write, key: x, value: 80 }
  - { id: o81, client: c1, at: 2.979181s, f: write, key: z, value: 81 }
  - { id: o82, client: c1, at: 2.979943s, f: write, key: "y", value: 82 }
  - { id: o83, client: c1, at: 2.992557s, f: write, key: x, value: 83 }
  - { id: o84, client: c1, at: 3.022314s, f: write, key: z, value: 84 }
  - { id: o85, client: c1, at: 3.023167s, f: write, key: "y", value: 85 }
  - { id: o86, client: c1, at: 3.029696s, f: write, key: "y", value: 86 }
  - { id: o87, client: c1, at: 3.030805s, f: write, key: x, value: 87 }
  - { id: o88, client: c1, at: 3.072071s, f: write, key: z, value: 88 }
  - { id: o89, client: c1, at: 3.100647s, f: write, key: "y", value: 89 }
  - { id: o90, client: c1, at: 3.124827s, f: write, key: z, value: 90 }
  - { id: o91, client: c1, at: 3.148978s, f: write, key: x, value: 91 }
  - { id: o92, client: c1, at: 3.159281s, f: write, key: z, value: 92 }
  - { id: o93, client: c1, at: 3.161679s, f: write, key: z, value: 93 }
  - { id: o94, client: c1, at: 3.172307s, f: write, key: z, value: 94 }
  - { id: o95, client: c1, at: 3.194347s, f: write, key: x, value: 95 }
  - { id: o96, client: c1, at: 3.225838s, f: write, key: z, value: 96 }
  - { id: o97, client: c1, at: 3.227331s, f: write, key: "y", value: 97 }
  - { id: o98, client: c1, at: 3.236169s, f: write, key: z, value: 98 }
  - { id: o99, client: c1, at: 3.246856s, f: write, key: x, value: 99 }
  - { id: o100, client: c1, at: 3.256513s, f: write, key: z, value: 100 }
  - { id: o101, client: c1, at: 3.331755s, f: write, key: z, value: 101 }
  - { id: o102, client: c1, at: 3.341132s, f: write, key: x, value: 102 }
  - { id: o103, client: c1, at: 3.429654s, f: write, key: z, value: 103 }
  - { id: o104, client: c1, at: 3.437652s, f: write, key: "y", value: 104 }
  - { id: o105, client: c1, at: 3.439258s, f: write, key: z, value: 105 }
  - { id: o106, client: c1, at: 3.447414s, f: write, key: x, value: 106 }
  - { id: o107, client: c1, at: 3.465911s, f: write, key: x, value: 107 }
  - { id: o108, client: c1, at: 3.503841s, f: write, key: x, value: 108 }
  - { id: o109, client: c1, at: 3.561738s, f: write, key: z, value: 109 }
  - { id: o110, client: c1, at: 3.573024s, f: write, key: x, value: 110 }
  - { id: o111, client: c1, at: 3.575592s, f: write, key: "y", value: 111 }
  - { id: o112, client: c1, at: 3.596879s, f: write, key: x, value: 112 }
  - { id: o113, client: c1, at: 3.619193s, f: write, key: z, value: 113 }
  - { id: o114, client: c1, at: 3.643191s, f: write, key: x, value: 114 }
  - { id: o115, client: c1, at: 3.650628s, f: write, key: x, value: 115 }
  - { id: o116, client: c1, at: 3.671426s, f: write, key: "y", value: 116 }
  - { id: o117, client: c1, at: 3.706202s, f: write, key: "y", value: 117 }
  - { id: o118, client: c1, at: 3.722076s, f: write, key: "y", value: 118 }
  - { id: o119, client: c1, at: 3.744523s, f: write, key: "y", value: 119 }
  - { id: o120, client: c1, at: 3.756636s, f: write, key: z, value: 120 }
  - { id: o121, client: c1, at: 3.759926s, f: write, key: z, value: 121 }
  - { id: o122, client: c1, at: 3.762761s, f: write, key: z, value: 122 }
  - { id: o123, client: c1, at: 3.76644s, f: write, key: "y", value: 123 }
  - { id: o124, client: c1, at: 3.774182s, f: write, key: z, value: 124 }
  - { id: o125, client: c1, at: 3.777566s, f: write, key: z, value: 125 }
  - { id: o126, client: c1, at: 3.780755s, f: write, key: "y", value: 126 }
  - { id: o127, client: c1, at: 3.79195s, f: write, key: z, value: 127 }
  - { id: o128, client: c1, at: 3.81278s, f: write, key: x, value: 128 }
  - { id: o129, client: c1, at: 3.826297s, f: write, key: "y", value: 129 }
  - { id: o130, client: c1, at: 3.830354s, f: write, key: "y", value: 130 }
  - { id: o131, client: c1, at: 3.854162s, f: write, key: z, value: 131 }
  - { id: o132, client: c1, at: 3.886626s, f: write, key: "y", value: 132 }
  - { id: o133, client: c1, at: 3.898962s, f: write, key: "y", value: 133 }
  - { id: o134, client: c1, at: 3.901967s, f: write, key: x, value: 134 }
  - { id: o135, client: c1, at: 4.00432s, f: write, key: z, value: 135 }
  - { id: o136, client: c1, at: 4.031115s, f: write, key: z, value: 136 }
  - { id: o137, client: c1, at: 4.032279s, f: write, key: x, value: 137 }
  - { id: o138, client: c1, at: 4.071417s, f: write, key: x, value: 138 }
  - { id: o139, client: c1, at: 4.096808s, f: write, key: x, value: 139 }
  - { id: o140, client: c1, at: 4.222799s, f: write, key: x, value: 140 }
  - { id: o141, client: c1, at: 4.244013s, f: write, key: "y", value: 141 }
  - { id: o142, client: c1, at: 4.25124s, f: write, key: x, value: 142 }
  - { id: o143, client: c1, at: 4.267726s, f: write, key: z, value: 143 }
  - { id: o144, client: c1, at: 4.275254s, f: write, key: x, value: 144 }
  - { id: o145, client: c1, at: 4.286276s, f: write, key: "y", value: 145 }
  - { id: o146, client: c1, at: 4.308071s, f: write, key: x, value: 146 }
  - { id: o147, client: c1, at: 4.32876s, f: write, key: x, value: 147 }
  - { id: o148, client: c1, at: 4.341281s, f: write, key: x, value: 148 }
  - { id: o149, client: c1, at: 4.347083s, f: write, key: x, value: 149 }
  - { id: o150, client: c1, at: 4.375878s, f: write, key: x, value: 150 }
