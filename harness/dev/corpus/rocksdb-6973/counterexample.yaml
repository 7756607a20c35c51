# linearizable is violated: process c6, "read -> null" in [301.039 ms, 396.441 ms] needs a value that was there at the start, but process c6, "write 2" in [32.216 ms, 70.263 ms] shows that another value was there in between, and nothing wrote the old one again.
format: 12
edition: 15
violated: linearizable
description: rocksdb-6973-aimed
app: "./compacting.app.ts"
env: { WORKLOAD: register }
nodes: [db]
clients: { names: [c1, c2, c3, c4, c5, c6], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  register: { operations: 100, within: 1s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 5
ending: requests-first
watch: short
heal: 1s
faults:
  - { name: delay-thread-1, delay-thread: db, lines: [driver before pthread_mutex_lock], extra: 100ms, at: 0s }
  - { name: fate.1, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 120 }, for: 1us }
  - { name: fate.10, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 21 }, for: 1us }
  - { name: fate.11, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.12, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 8 }, for: 1us }
  - { name: fate.13, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 77 }, for: 1us }
  - { name: fate.14, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 9 }, for: 1us }
  - { name: fate.15, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 6 }, for: 1us }
  - { name: fate.16, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 120 }, for: 1us }
  - { name: fate.17, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 4 }, for: 1us }
  - { name: fate.18, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 56 }, for: 1us }
  - { name: fate.19, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.2, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 4 }, for: 1us }
  - { name: fate.20, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 2 }, for: 1us }
  - { name: fate.21, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 11 }, for: 1us }
  - { name: fate.22, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 10 }, for: 1us }
  - { name: fate.23, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 4 }, for: 1us }
  - { name: fate.24, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 120 }, for: 1us }
  - { name: fate.25, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 121 }, for: 1us }
  - { name: fate.26, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 30 }, for: 1us }
  - { name: fate.27, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 90 }, for: 1us }
  - { name: fate.28, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 17 }, for: 1us }
  - { name: fate.29, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.3, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 114 }, for: 1us }
  - { name: fate.30, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 35 }, for: 1us }
  - { name: fate.31, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 17 }, for: 1us }
  - { name: fate.32, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 3 }, for: 1us }
  - { name: fate.33, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 5 }, for: 1us }
  - { name: fate.34, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 75 }, for: 1us }
  - { name: fate.35, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.36, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 11 }, for: 1us }
  - { name: fate.37, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 6 }, for: 1us }
  - { name: fate.38, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 73 }, for: 1us }
  - { name: fate.39, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 61 }, for: 1us }
  - { name: fate.4, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 3 }, for: 1us }
  - { name: fate.40, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 9 }, for: 1us }
  - { name: fate.5, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 5 }, for: 1us }
  - { name: fate.6, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: data, by: db, nth: 52 }, for: 1us }
  - { name: fate.7, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: ack, by: db, nth: 5 }, for: 1us }
  - { name: fate.8, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 6 }, for: 1us }
  - { name: fate.9, bias: [db -> c1, db -> c2, db -> c3, db -> c4, db -> c5, db -> c6], toward: late, before: { send: accept, by: db, nth: 5 }, for: 1us }
  - { name: order.1, bias: db -> c5, toward: late, at: 0s, for: 1s }
plan:
  - { id: o1, client: c2, at: 3.633ms, f: read }
  - { id: o2, client: c6, at: 17.216ms, f: write, value: 2 }
  - { id: o3, client: c1, at: 22.284ms, f: read }
  - { id: o4, client: c1, at: 32.721ms, f: read }
  - { id: o5, client: c5, at: 44.11ms, f: read }
  - { id: o6, client: c5, at: 111.655ms, f: read }
  - { id: o7, client: c2, at: 111.835ms, f: write, value: 7 }
  - { id: o8, client: c4, at: 113.902ms, f: read }
  - { id: o9, client: c6, at: 123.359ms, f: write, value: 9 }
  - { id: o10, client: c4, at: 123.381ms, f: write, value: 10 }
  - { id: o11, client: c3, at: 127.576ms, f: read }
  - { id: o12, client: c5, at: 143.103ms, f: read }
  - { id: o13, client: c2, at: 145.177ms, f: write, value: 13 }
  - { id: o14, client: c2, at: 185.695ms, f: read }
  - { id: o15, client: c2, at: 207.361ms, f: write, value: 15 }
  - { id: o16, client: c4, at: 224.864ms, f: read }
  - { id: o17, client: c2, at: 235.376ms, f: write, value: 17 }
  - { id: o18, client: c5, at: 246.062ms, f: write, value: 18 }
  - { id: o19, client: c2, at: 258.403ms, f: write, value: 19 }
  - { id: o20, client: c6, at: 286.039ms, f: read }
  - { id: o21, client: c2, at: 288.797ms, f: write, value: 21 }
  - { id: o22, client: c3, at: 295.086ms, f: write, value: 22 }
  - { id: o23, client: c6, at: 296.573ms, f: write, value: 23 }
  - { id: o24, client: c6, at: 304.962ms, f: read }
  - { id: o25, client: c2, at: 312.854ms, f: write, value: 25 }
  - { id: o26, client: c1, at: 316.546ms, f: read }
  - { id: o27, client: c3, at: 319.66ms, f: write, value: 27 }
  - { id: o28, client: c4, at: 325.757ms, f: read }
  - { id: o29, client: c6, at: 333.335ms, f: write, value: 29 }
  - { id: m1, client: c2, at: 333.335ms, f: compact, maintenance: true }
  - { id: o30, client: c2, at: 336.316ms, f: read }
  - { id: m2, client: c3, at: 336.316ms, f: compact, maintenance: true }
  - { id: o31, client: c3, at: 345.369ms, f: write, value: 31 }
  - { id: o32, client: c1, at: 346.415ms, f: write, value: 32 }
  - { id: o33, client: c5, at: 352.383ms, f: write, value: 33 }
  - { id: o34, client: c3, at: 361.626ms, f: read }
  - { id: o35, client: c6, at: 362.794ms, f: write, value: 35 }
  - { id: o36, client: c1, at: 363.736ms, f: write, value: 36 }
  - { id: o37, client: c6, at: 375.792ms, f: write, value: 37 }
  - { id: m3, client: c3, at: 375.792ms, f: compact, maintenance: true }
  - { id: o38, client: c1, at: 390.567ms, f: read }
  - { id: o39, client: c4, at: 395.207ms, f: write, value: 39 }
  - { id: o40, client: c4, at: 433.391ms, f: read }
  - { id: o41, client: c5, at: 441.897ms, f: read }
  - { id: o42, client: c4, at: 456.613ms, f: write, value: 42 }
  - { id: o43, client: c3, at: 465.664ms, f: write, value: 43 }
  - { id: o44, client: c6, at: 483.207ms, f: read }
  - { id: o45, client: c3, at: 485.097ms, f: write, value: 45 }
  - { id: o46, client: c1, at: 489.18ms, f: read }
  - { id: o47, client: c6, at: 505.452ms, f: write, value: 47 }
  - { id: o48, client: c1, at: 509.503ms, f: write, value: 48 }
  - { id: o49, client: c6, at: 511.545ms, f: write, value: 49 }
  - { id: o50, client: c2, at: 522.058ms, f: write, value: 50 }
  - { id: o51, client: c2, at: 524.202ms, f: write, value: 51 }
  - { id: o52, client: c3, at: 528.076ms, f: read }
  - { id: o53, client: c2, at: 545.929ms, f: read }
  - { id: o54, client: c3, at: 550.075ms, f: write, value: 54 }
  - { id: o55, client: c5, at: 558.86ms, f: read }
  - { id: o56, client: c3, at: 566.813ms, f: write, value: 56 }
  - { id: o57, client: c4, at: 578.844ms, f: write, value: 57 }
  - { id: o58, client: c4, at: 603.221ms, f: read }
  - { id: o59, client: c5, at: 608.09ms, f: write, value: 59 }
  - { id: o60, client: c1, at: 624.758ms, f: write, value: 60 }
  - { id: o61, client: c2, at: 634.169ms, f: read }
  - { id: o62, client: c3, at: 636.219ms, f: read }
  - { id: o63, client: c5, at: 636.694ms, f: read }
  - { id: o64, client: c2, at: 648.453ms, f: write, value: 64 }
  - { id: o65, client: c1, at: 673.657ms, f: read }
  - { id: o66, client: c2, at: 686.619ms, f: write, value: 66 }
  - { id: o67, client: c1, at: 690.327ms, f: write, value: 67 }
  - { id: o68, client: c6, at: 693.077ms, f: read }
  - { id: o69, client: c2, at: 710.227ms, f: write, value: 69 }
  - { id: o70, client: c5, at: 730.301ms, f: write, value: 70 }
  - { id: o71, client: c6, at: 732.003ms, f: write, value: 71 }
  - { id: o72, client: c1, at: 742.803ms, f: read }
  - { id: o73, client: c1, at: 751.735ms, f: read }
  - { id: o74, client: c5, at: 777.633ms, f: write, value: 74 }
  - { id: o75, client: c5, at: 785.713ms, f: read }
  - { id: o76, client: c5, at: 788.224ms, f: write, value: 76 }
  - { id: o77, client: c5, at: 816.353ms, f: write, value: 77 }
  - { id: o78, client: c2, at: 817.88ms, f: write, value: 78 }
  - { id: o79, client: c1, at: 818.243ms, f: read }
  - { id: o80, client: c4, at: 819.109ms, f: read }
  - { id: o81, client: c6, at: 820.269ms, f: read }
  - { id: o82, client: c6, at: 845.223ms, f: read }
  - { id: o83, client: c6, at: 845.603ms, f: write, value: 83 }
  - { id: o84, client: c6, at: 845.969ms, f: read }
  - { id: o85, client: c2, at: 850.021ms, f: write, value: 85 }
  - { id: o86, client: c2, at: 851.809ms, f: read }
  - { id: o87, client: c6, at: 870.368ms, f: read }
  - { id: o88, client: c2, at: 877.622ms, f: read }
  - { id: o89, client: c3, at: 878.232ms, f: read }
  - { id: m4, client: c5, at: 878.232ms, f: compact, maintenance: true }
  - { id: o90, client: c1, at: 878.907ms, f: read }
  - { id: o91, client: c5, at: 886.323ms, f: read }
  - { id: o92, client: c3, at: 888.363ms, f: read }
  - { id: o93, client: c4, at: 899.408ms, f: write, value: 93 }
  - { id: o94, client: c6, at: 919.231ms, f: write, value: 94 }
  - { id: o95, client: c2, at: 933.99ms, f: read }
  - { id: o96, client: c4, at: 954.807ms, f: write, value: 96 }
  - { id: o97, client: c5, at: 973.89ms, f: write, value: 97 }
  - { id: o98, client: c1, at: 975.994ms, f: read }
  - { id: o99, client: c3, at: 980.502ms, f: read }
  - { id: o100, client: c1, at: 983.906ms, f: write, value: 100 }
