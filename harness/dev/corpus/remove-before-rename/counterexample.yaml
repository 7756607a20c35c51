# records-kept is violated: lost: c1 added 7 and was acknowledged, but c2's "read -> [121,127,131,132,134,135,138,141,142,149,153,154,155,157,164,1000002]" lacks it.
format: 12
edition: 15
violated: records-kept
description: remove-before-rename-general
app: "./store.app.ts"
env: { STORE: snapshots, BUG: remove-before-rename }
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 80, within: 4s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1003
ending: quiet-first
watch: short
heal: 2.047827s
faults:
  - { name: tolerated-kill-all.1, kill: db, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 19.308ms }, for: 4.479ms }
  - { name: tolerated-kill-all.16, kill: db, between: handlers, before: { step: "db: write log after send", by: db, nth: 1, from: 1.941316s }, for: 5.589ms }
  - { name: tolerated-kill-all.18, kill: db, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 2.113706s }, for: 5.707ms }
  - { name: tolerated-kill-all.19, kill: db, between: handlers, before: { step: "db: write log after send", by: db, nth: 1, from: 2.339397s }, for: 9.905ms }
  - { name: tolerated-kill-all.21, kill: db, between: handlers, before: { step: "db: sync draft after write draft", by: db, nth: 1, from: 2.234347s }, for: 8.238ms }
  - { name: tolerated-kill-all.30, kill: db, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 3.640412s }, for: 3.948ms }
  - { name: tolerated-kill.12, kill: db, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.59425s }, for: 8.188ms }
  - { name: tolerated-kill.15, kill: db, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.901005s }, for: 5.748ms }
  - { name: tolerated-kill.31, kill: db, between: handlers, before: { step: "db starting: sync data/ after sync log", by: db, nth: 1, from: 3.50068s }, for: 3.802ms }
  - { name: tolerated-kill.7, kill: db, between: handlers, before: { step: "db: create draft after sync log", by: db, nth: 1, from: 449.289ms }, for: 4.597ms }
  - { name: tolerated-power-cut-all.23, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 2.731032s }, for: 4.637ms }
  - { name: tolerated-power-cut-all.24, power-cut: db, clients: reset, between: handlers, before: { step: "db starting: sync log", by: db, nth: 1, from: 2.651002s }, for: 3.482ms }
  - { name: tolerated-power-cut-all.28, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 3.270679s }, for: 8.598ms }
  - { name: tolerated-power-cut-all.5, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 687.942ms }, for: 1.91ms }
  - { name: tolerated-power-cut-mid-send.14, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.701197s }, for: 5.177ms }
  - { name: tolerated-power-cut-mid-send.29, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 3.344339s }, for: 737us }
  - { name: tolerated-power-cut-mid-send.6, power-cut: db, clients: reset, between: handlers, before: { step: "db: write log after sync data/", by: db, nth: 1, from: 700.62ms }, for: 9.93ms }
  - { name: tolerated-power-cut-mid-write.11, power-cut: db, clients: reset, between: handlers, before: { step: "db: send after sync log", by: db, nth: 1, from: 1.226807s }, for: 2.247ms }
  - { name: tolerated-power-cut-mid-write.13, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.621202s }, for: 1.042ms }
  - { name: tolerated-power-cut-mid-write.2, power-cut: db, clients: reset, between: handlers, before: { step: "db: send after sync log", by: db, nth: 1, from: 187.708ms }, for: 3.552ms }
  - { name: tolerated-power-cut-mid-write.20, power-cut: db, clients: reset, between: handlers, before: { step: "db starting: sync data/ after sync log", by: db, nth: 1, from: 2.250466s }, for: 577us }
  - { name: tolerated-power-cut-mid-write.25, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync draft after write draft", by: db, nth: 1, from: 2.632458s }, for: 5.372ms }
  - { name: tolerated-power-cut-mid-write.27, power-cut: db, clients: reset, between: handlers, before: { step: "db: write log after send", by: db, nth: 1, from: 3.019549s }, for: 9.114ms }
  - { name: tolerated-power-cut-mid-write.32, power-cut: db, clients: reset, between: handlers, before: { step: "db starting: sync log", by: db, nth: 1, from: 3.651755s }, for: 6.772ms }
  - { name: tolerated-power-cut-mid-write.4, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 585.224ms }, for: 5.464ms }
  - { name: tolerated-power-cut-mid-write.9, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.162998s }, for: 1.153ms }
  - { name: tolerated-power-cut.10, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 1.225636s }, for: 614us }
  - { name: tolerated-power-cut.17, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync data/ after rename draft", by: db, nth: 1, from: 1.742415s }, for: 7.284ms }
  - { name: tolerated-power-cut.22, power-cut: db, clients: reset, between: handlers, before: { step: "db: write log after send", by: db, nth: 1, from: 2.549162s }, for: 3.969ms }
  - { name: tolerated-power-cut.26, power-cut: db, clients: reset, between: handlers, before: { step: "db: write log after send", by: db, nth: 1, from: 2.944338s }, for: 327us }
  - { name: tolerated-power-cut.3, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync log after write log", by: db, nth: 1, from: 511.468ms }, for: 8.579ms }
  - { name: tolerated-power-cut.8, power-cut: db, clients: reset, between: handlers, before: { step: "db: send after sync log", by: db, nth: 1, from: 1.12898s }, for: 3.843ms }
plan:
  - { id: o1, client: c3, at: 16.677ms, f: read }
  - { id: o2, client: c2, at: 20.733ms, f: read }
  - { id: o3, client: c1, at: 28.822ms, f: read }
  - { id: o4, client: c3, at: 36.73ms, f: append, value: 4 }
  - { id: o5, client: c2, at: 36.973ms, f: append, value: 5 }
  - { id: o6, client: c3, at: 50.537ms, f: read }
  - { id: o7, client: c1, at: 146.157ms, f: append, value: 7 }
  - { id: o8, client: c1, at: 171.511ms, f: read }
  - { id: o9, client: c1, at: 196.901ms, f: read }
  - { id: o10, client: c2, at: 200.724ms, f: read }
  - { id: o11, client: c3, at: 214.771ms, f: append, value: 11 }
  - { id: o12, client: c1, at: 226.175ms, f: read }
  - { id: o13, client: c3, at: 230.449ms, f: read }
  - { id: o14, client: c2, at: 236.211ms, f: read }
  - { id: o15, client: c1, at: 237.404ms, f: read }
  - { id: o16, client: c2, at: 242.895ms, f: read }
  - { id: o17, client: c2, at: 248.745ms, f: read }
  - { id: o18, client: c2, at: 261.321ms, f: append, value: 18 }
  - { id: o19, client: c1, at: 268.263ms, f: append, value: 19 }
  - { id: o20, client: c1, at: 297.608ms, f: append, value: 20 }
  - { id: o21, client: c2, at: 307.525ms, f: read }
  - { id: o22, client: c1, at: 327.074ms, f: append, value: 22 }
  - { id: o23, client: c1, at: 338.764ms, f: append, value: 23 }
  - { id: o24, client: c1, at: 351.647ms, f: read }
  - { id: o25, client: c1, at: 369.751ms, f: append, value: 25 }
  - { id: o26, client: c3, at: 392.48ms, f: read }
  - { id: o27, client: c3, at: 400.487ms, f: append, value: 27 }
  - { id: o28, client: c3, at: 406.97ms, f: append, value: 28 }
  - { id: o29, client: c1, at: 408.426ms, f: read }
  - { id: o30, client: c3, at: 422.599ms, f: read }
  - { id: o31, client: c1, at: 433.767ms, f: append, value: 31 }
  - { id: o32, client: c1, at: 434.563ms, f: append, value: 32 }
  - { id: o33, client: c1, at: 469.385ms, f: read }
  - { id: o34, client: c2, at: 495.099ms, f: read }
  - { id: o35, client: c3, at: 502.395ms, f: append, value: 35 }
  - { id: o36, client: c2, at: 508.639ms, f: read }
  - { id: o37, client: c2, at: 510.298ms, f: append, value: 37 }
  - { id: o38, client: c2, at: 511.625ms, f: append, value: 38 }
  - { id: o39, client: c3, at: 522.093ms, f: read }
  - { id: o40, client: c3, at: 523.671ms, f: append, value: 40 }
  - { id: o41, client: c3, at: 526.968ms, f: append, value: 41 }
  - { id: o42, client: c2, at: 529.544ms, f: read }
  - { id: o43, client: c1, at: 540.949ms, f: append, value: 43 }
  - { id: o44, client: c3, at: 566.947ms, f: append, value: 44 }
  - { id: o45, client: c1, at: 586.797ms, f: read }
  - { id: o46, client: c1, at: 589.449ms, f: append, value: 46 }
  - { id: o47, client: c1, at: 606.028ms, f: read }
  - { id: o48, client: c1, at: 610.443ms, f: read }
  - { id: o49, client: c3, at: 630.513ms, f: read }
  - { id: o50, client: c3, at: 630.996ms, f: append, value: 50 }
  - { id: o51, client: c2, at: 636.612ms, f: read }
  - { id: o52, client: c3, at: 657.059ms, f: append, value: 52 }
  - { id: o53, client: c3, at: 672.857ms, f: append, value: 53 }
  - { id: o54, client: c2, at: 675.858ms, f: read }
  - { id: o55, client: c1, at: 689.971ms, f: append, value: 55 }
  - { id: o56, client: c1, at: 703.389ms, f: append, value: 56 }
  - { id: o57, client: c1, at: 717.859ms, f: append, value: 57 }
  - { id: o58, client: c1, at: 738.081ms, f: read }
  - { id: o59, client: c1, at: 757.148ms, f: read }
  - { id: o60, client: c1, at: 759.829ms, f: read }
  - { id: o61, client: c3, at: 769.457ms, f: read }
  - { id: o62, client: c3, at: 780.571ms, f: append, value: 62 }
  - { id: o63, client: c1, at: 789.871ms, f: read }
  - { id: o64, client: c3, at: 811.958ms, f: read }
  - { id: o65, client: c2, at: 813.432ms, f: read }
  - { id: o66, client: c3, at: 867.2ms, f: append, value: 66 }
  - { id: o67, client: c2, at: 874.27ms, f: read }
  - { id: o68, client: c1, at: 874.746ms, f: read }
  - { id: o69, client: c2, at: 878.228ms, f: append, value: 69 }
  - { id: o70, client: c2, at: 892.132ms, f: append, value: 70 }
  - { id: o71, client: c1, at: 894.18ms, f: read }
  - { id: o72, client: c1, at: 910.871ms, f: read }
  - { id: o73, client: c1, at: 928.624ms, f: append, value: 73 }
  - { id: o74, client: c3, at: 934.964ms, f: read }
  - { id: o75, client: c2, at: 970.321ms, f: read }
  - { id: o76, client: c1, at: 983.142ms, f: read }
  - { id: o77, client: c2, at: 995.6ms, f: read }
  - { id: o78, client: c3, at: 999.645ms, f: append, value: 78 }
  - { id: o79, client: c2, at: 1.012261s, f: read }
  - { id: o80, client: c3, at: 1.038874s, f: append, value: 80 }
  - { id: o81, client: c3, at: 1.055812s, f: append, value: 81 }
  - { id: o82, client: c3, at: 1.061544s, f: read }
  - { id: o83, client: c1, at: 1.07119s, f: read }
  - { id: o84, client: c3, at: 1.086106s, f: read }
  - { id: o85, client: c2, at: 1.096417s, f: read }
  - { id: o86, client: c1, at: 1.097067s, f: read }
  - { id: o87, client: c1, at: 1.099323s, f: read }
  - { id: o88, client: c2, at: 1.119539s, f: read }
  - { id: o89, client: c3, at: 1.123253s, f: append, value: 89 }
  - { id: o90, client: c1, at: 1.128976s, f: append, value: 90 }
  - { id: o91, client: c2, at: 1.129697s, f: read }
  - { id: o92, client: c2, at: 1.131105s, f: append, value: 92 }
  - { id: o93, client: c2, at: 1.136669s, f: read }
  - { id: o94, client: c3, at: 1.143718s, f: read }
  - { id: o95, client: c1, at: 1.153528s, f: append, value: 95 }
  - { id: o96, client: c3, at: 1.164307s, f: read }
  - { id: o97, client: c3, at: 1.190245s, f: read }
  - { id: o98, client: c2, at: 1.190626s, f: read }
  - { id: o99, client: c3, at: 1.203026s, f: read }
  - { id: o100, client: c3, at: 1.214938s, f: read }
  - { id: o101, client: c1, at: 1.21738s, f: append, value: 101 }
  - { id: o102, client: c3, at: 1.227763s, f: append, value: 102 }
  - { id: o103, client: c3, at: 1.24338s, f: append, value: 103 }
  - { id: o104, client: c1, at: 1.265099s, f: read }
  - { id: o105, client: c1, at: 1.286343s, f: append, value: 105 }
  - { id: o106, client: c1, at: 1.324951s, f: append, value: 106 }
  - { id: o107, client: c3, at: 1.344112s, f: append, value: 107 }
  - { id: o108, client: c1, at: 1.349385s, f: append, value: 108 }
  - { id: o109, client: c3, at: 1.352683s, f: append, value: 109 }
  - { id: o110, client: c2, at: 1.360566s, f: append, value: 110 }
  - { id: o111, client: c1, at: 1.374708s, f: read }
  - { id: o112, client: c1, at: 1.400045s, f: read }
  - { id: o113, client: c1, at: 1.404323s, f: read }
  - { id: o114, client: c1, at: 1.408223s, f: read }
  - { id: o115, client: c3, at: 1.422251s, f: read }
  - { id: o116, client: c3, at: 1.426428s, f: append, value: 116 }
  - { id: o117, client: c3, at: 1.426929s, f: append, value: 117 }
  - { id: o118, client: c1, at: 1.429743s, f: read }
  - { id: o119, client: c3, at: 1.454236s, f: read }
  - { id: o120, client: c2, at: 1.488092s, f: read }
  - { id: o121, client: c3, at: 1.495306s, f: append, value: 121 }
  - { id: o122, client: c2, at: 1.504553s, f: read }
  - { id: o123, client: c3, at: 1.505254s, f: read }
  - { id: o124, client: c2, at: 1.510419s, f: read }
  - { id: o125, client: c2, at: 1.513449s, f: read }
  - { id: o126, client: c1, at: 1.5229s, f: read }
  - { id: o127, client: c3, at: 1.543358s, f: append, value: 127 }
  - { id: o128, client: c1, at: 1.560621s, f: read }
  - { id: o129, client: c1, at: 1.566186s, f: read }
  - { id: o130, client: c1, at: 1.566187s, f: read }
  - { id: o131, client: c1, at: 1.587602s, f: append, value: 131 }
  - { id: o132, client: c1, at: 1.594127s, f: append, value: 132 }
  - { id: o133, client: c3, at: 1.63342s, f: append, value: 133 }
  - { id: o134, client: c1, at: 1.647761s, f: append, value: 134 }
  - { id: o135, client: c1, at: 1.659536s, f: append, value: 135 }
  - { id: o136, client: c3, at: 1.681871s, f: append, value: 136 }
  - { id: o137, client: c2, at: 1.691442s, f: read }
  - { id: o138, client: c1, at: 1.694819s, f: append, value: 138 }
  - { id: o139, client: c3, at: 1.748275s, f: read }
  - { id: o140, client: c1, at: 1.751869s, f: read }
  - { id: o141, client: c1, at: 1.758125s, f: append, value: 141 }
  - { id: o142, client: c1, at: 1.774429s, f: append, value: 142 }
  - { id: o143, client: c1, at: 1.790957s, f: read }
  - { id: o144, client: c2, at: 1.798627s, f: read }
  - { id: o145, client: c2, at: 1.803858s, f: read }
  - { id: o146, client: c2, at: 1.804856s, f: read }
  - { id: o147, client: c3, at: 1.816341s, f: read }
  - { id: o148, client: c3, at: 1.822273s, f: read }
  - { id: o149, client: c3, at: 1.832799s, f: append, value: 149 }
  - { id: o150, client: c1, at: 1.847743s, f: read }
  - { id: o151, client: c1, at: 1.848554s, f: read }
  - { id: o152, client: c2, at: 1.86155s, f: read }
  - { id: o153, client: c2, at: 1.885443s, f: append, value: 153 }
  - { id: o154, client: c2, at: 1.895161s, f: append, value: 154 }
  - { id: o155, client: c1, at: 1.899968s, f: append, value: 155 }
  - { id: o156, client: c1, at: 1.94105s, f: read }
  - { id: o157, client: c3, at: 1.952368s, f: append, value: 157 }
  - { id: o158, client: c1, at: 1.959944s, f: read }
  - { id: o159, client: c1, at: 1.962374s, f: append, value: 159 }
  - { id: o160, client: c3, at: 1.964777s, f: read }
  - { id: o161, client: c1, at: 1.986081s, f: append, value: 161 }
  - { id: o162, client: c2, at: 1.988943s, f: read }
  - { id: o163, client: c2, at: 2.010456s, f: read }
  - { id: o164, client: c3, at: 2.02758s, f: append, value: 164 }
  - { id: o165, client: c3, at: 2.030957s, f: append, value: 165 }
  - { id: o166, client: c1, at: 2.043717s, f: append, value: 166 }
