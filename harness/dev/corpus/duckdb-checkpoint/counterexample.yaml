# liveness is violated: c1 (asking: write 111000001), c2 (asking: write 111000002), c3 (asking: write 111000003) were not answered within 20s after everything had healed at 1.005s, except with errors; the last error was: error: IO Error: Could not read enough bytes from file "/data/db": attempted to read 262144 bytes from location 1060864
format: 12
edition: 15
violated: liveness
description: duckdb-checkpoint-aimed
app: "./compacting.app.ts"
env: { WORKLOAD: register }
nodes: [db]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  register: { operations: 60, within: 1s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 1s
faults:
  - { name: fate.1, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 105 }, for: 1us }
  - { name: fate.10, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 6 }, for: 1us }
  - { name: fate.11, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 5 }, for: 1us }
  - { name: fate.12, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 275 }, for: 1us }
  - { name: fate.13, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.14, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.15, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 4 }, for: 1us }
  - { name: fate.16, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.17, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.18, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 6 }, for: 1us }
  - { name: fate.19, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.2, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 81 }, for: 1us }
  - { name: fate.20, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 8 }, for: 1us }
  - { name: fate.21, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 3 }, for: 1us }
  - { name: fate.22, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 3 }, for: 1us }
  - { name: fate.23, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 197 }, for: 1us }
  - { name: fate.24, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 3 }, for: 1us }
  - { name: fate.25, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 259 }, for: 1us }
  - { name: fate.26, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 4 }, for: 1us }
  - { name: fate.27, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 406 }, for: 1us }
  - { name: fate.28, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 2 }, for: 1us }
  - { name: fate.29, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 266 }, for: 1us }
  - { name: fate.3, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.30, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.31, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.32, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.33, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.34, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 246 }, for: 1us }
  - { name: fate.35, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.36, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 1 }, for: 1us }
  - { name: fate.37, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 3 }, for: 1us }
  - { name: fate.38, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 342 }, for: 1us }
  - { name: fate.39, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 2 }, for: 1us }
  - { name: fate.4, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 144 }, for: 1us }
  - { name: fate.40, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 445 }, for: 1us }
  - { name: fate.5, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 4 }, for: 1us }
  - { name: fate.6, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: ack, by: db, nth: 2 }, for: 1us }
  - { name: fate.7, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: accept, by: db, nth: 2 }, for: 1us }
  - { name: fate.8, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 78 }, for: 1us }
  - { name: fate.9, bias: [db -> c1, db -> c2, db -> c3], toward: late, before: { send: data, by: db, nth: 27 }, for: 1us }
  - { name: order.1, bias: db -> c2, toward: late, at: 0s, for: 532.418ms }
  - { name: full-disk-1.1, full-disk: db, at: 100.008ms, for: 72.103ms }
  - { name: full-disk-1.2, full-disk: db, at: 200.186ms, for: 54.966ms }
  - { name: full-disk-1.3, full-disk: db, at: 300.344ms, for: 64.723ms }
  - { name: full-disk-1.4, full-disk: db, at: 400.474ms, for: 69.078ms }
  - { name: full-disk-1.5, full-disk: db, at: 500.481ms, for: 50.732ms }
  - { name: order.2, bias: [db -> c1, db -> c2, db -> c3], toward: late, at: 532.418ms, for: 424.564ms }
  - { name: full-disk-1.6, full-disk: db, at: 600.539ms, for: 61.784ms }
  - { name: full-disk-1.7, full-disk: db, at: 700.598ms, for: 52.478ms }
  - { name: full-disk-1.8, full-disk: db, at: 800.619ms, for: 77.993ms }
  - { name: full-disk-1.9, full-disk: db, at: 900.805ms, for: 80.891ms }
  - { name: order.3, bias: [c1 -> db, c2 -> db, c3 -> db], toward: late, at: 956.982ms, for: 43.018ms }
plan:
  - { id: o1, client: c3, at: 48.609ms, f: write, value: 1 }
  - { id: o2, client: c1, at: 95.739ms, f: read }
  - { id: o3, client: c2, at: 101.773ms, f: read }
  - { id: o4, client: c2, at: 131.072ms, f: read }
  - { id: o5, client: c3, at: 143.863ms, f: write, value: 5 }
  - { id: o6, client: c1, at: 151.169ms, f: write, value: 6 }
  - { id: o7, client: c3, at: 199.129ms, f: write, value: 7 }
  - { id: o8, client: c1, at: 204.341ms, f: write, value: 8 }
  - { id: o9, client: c1, at: 236.75ms, f: write, value: 9 }
  - { id: o10, client: c1, at: 243.341ms, f: write, value: 10 }
  - { id: o11, client: c3, at: 259.215ms, f: write, value: 11 }
  - { id: o12, client: c3, at: 282.901ms, f: write, value: 12 }
  - { id: o13, client: c1, at: 289.822ms, f: read }
  - { id: o14, client: c2, at: 305.402ms, f: read }
  - { id: o15, client: c3, at: 328ms, f: read }
  - { id: o16, client: c3, at: 342.497ms, f: read }
  - { id: o17, client: c3, at: 347.215ms, f: write, value: 17 }
  - { id: o18, client: c2, at: 350.257ms, f: write, value: 18 }
  - { id: o19, client: c3, at: 368.107ms, f: write, value: 19 }
  - { id: o20, client: c2, at: 379.082ms, f: read }
  - { id: o21, client: c1, at: 397.625ms, f: read }
  - { id: o22, client: c2, at: 405.785ms, f: write, value: 22 }
  - { id: o23, client: c2, at: 474.631ms, f: write, value: 23 }
  - { id: o24, client: c2, at: 478.85ms, f: write, value: 24 }
  - { id: o25, client: c2, at: 495.914ms, f: write, value: 25 }
  - { id: o26, client: c2, at: 540.905ms, f: read }
  - { id: o27, client: c2, at: 561.807ms, f: write, value: 27 }
  - { id: o28, client: c2, at: 600.82ms, f: write, value: 28 }
  - { id: o29, client: c2, at: 611.409ms, f: write, value: 29 }
  - { id: o30, client: c3, at: 620.056ms, f: read }
  - { id: o31, client: c3, at: 622.52ms, f: read }
  - { id: o32, client: c2, at: 637.803ms, f: write, value: 32 }
  - { id: o33, client: c1, at: 679.913ms, f: write, value: 33 }
  - { id: o34, client: c3, at: 680.473ms, f: write, value: 34 }
  - { id: o35, client: c3, at: 693.271ms, f: write, value: 35 }
  - { id: o36, client: c3, at: 701.3ms, f: write, value: 36 }
  - { id: o37, client: c1, at: 709.476ms, f: read }
  - { id: o38, client: c2, at: 714.815ms, f: read }
  - { id: o39, client: c3, at: 730.804ms, f: write, value: 39 }
  - { id: o40, client: c1, at: 730.856ms, f: write, value: 40 }
  - { id: o41, client: c3, at: 746.182ms, f: write, value: 41 }
  - { id: o42, client: c1, at: 749.062ms, f: write, value: 42 }
  - { id: o43, client: c2, at: 774.216ms, f: read }
  - { id: o44, client: c2, at: 774.708ms, f: write, value: 44 }
  - { id: o45, client: c3, at: 787.211ms, f: write, value: 45 }
  - { id: o46, client: c1, at: 805.284ms, f: read }
  - { id: o47, client: c1, at: 844.92ms, f: write, value: 47 }
  - { id: o48, client: c1, at: 851.367ms, f: write, value: 48 }
  - { id: o49, client: c3, at: 861.695ms, f: read }
  - { id: o50, client: c2, at: 864.002ms, f: read }
  - { id: o51, client: c3, at: 864.178ms, f: read }
  - { id: o52, client: c1, at: 870.438ms, f: write, value: 52 }
  - { id: o53, client: c3, at: 897.753ms, f: write, value: 53 }
  - { id: o54, client: c1, at: 899.639ms, f: read }
  - { id: o55, client: c2, at: 952.236ms, f: read }
  - { id: o56, client: c2, at: 967.857ms, f: write, value: 56 }
  - { id: o57, client: c1, at: 976.702ms, f: read }
  - { id: o58, client: c3, at: 977.729ms, f: read }
  - { id: o59, client: c1, at: 980.866ms, f: read }
  - { id: o60, client: c2, at: 984.144ms, f: read }
