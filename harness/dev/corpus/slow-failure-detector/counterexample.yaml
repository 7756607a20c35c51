# linearizable is violated: process c1, "read -> 35" in [14711.072 ms, 14716.561 ms]: no ordering with the 7 overlapping operations produces that result (the state then is one of 8 states).
format: 12
edition: 15
violated: linearizable
description: slow-failure-detector-aimed
app: "./failover.app.ts"
env: { BUG: slow-failure-detector }
nodes: [store1, store2]
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  register: { operations: 40, within: 15s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: valid
seed: 1
start-offsets: {}
ending: quiet-first
heal: 15s
faults:
  - { name: fate.1, bias: store2 -> store1, toward: late, before: { send: ack, by: store2, nth: 1 }, for: 1us }
  - { name: fate.10, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 10 }, for: 1us }
  - { name: fate.11, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: "200", by: store2, nth: 2 }, for: 1us }
  - { name: fate.12, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: accept, by: store1, nth: 1 }, for: 1us }
  - { name: fate.13, bias: store1 -> store2, toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.14, bias: store1 -> store2, toward: late, before: { send: accept, by: store1, nth: 1 }, for: 1us }
  - { name: fate.15, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 16 }, for: 1us }
  - { name: fate.16, bias: store1 -> store2, toward: late, before: { send: ack, by: store1, nth: 6 }, for: 1us }
  - { name: fate.17, bias: store1 -> store2, toward: late, before: { send: "200", by: store1, nth: 9 }, for: 1us }
  - { name: fate.18, bias: store1 -> store2, toward: late, before: { send: "200", by: store1, nth: 13 }, for: 1us }
  - { name: fate.19, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: ack, by: store1, nth: 3 }, for: 1us }
  - { name: fate.2, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.20, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 3 }, for: 1us }
  - { name: fate.21, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: "200", by: store2, nth: 10 }, for: 1us }
  - { name: fate.22, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: accept, by: store1, nth: 1 }, for: 1us }
  - { name: fate.23, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 10 }, for: 1us }
  - { name: fate.24, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 11 }, for: 1us }
  - { name: fate.25, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 3 }, for: 1us }
  - { name: fate.26, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: ack, by: store1, nth: 4 }, for: 1us }
  - { name: fate.27, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 10 }, for: 1us }
  - { name: fate.28, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.29, bias: store1 -> store2, toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.3, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: "200", by: store2, nth: 1 }, for: 1us }
  - { name: fate.30, bias: store2 -> store1, toward: late, before: { send: accept, by: store2, nth: 1 }, for: 1us }
  - { name: fate.31, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 5 }, for: 1us }
  - { name: fate.32, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.33, bias: store1 -> store2, toward: late, before: { send: ack, by: store1, nth: 4 }, for: 1us }
  - { name: fate.34, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: accept, by: store1, nth: 1 }, for: 1us }
  - { name: fate.35, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 13 }, for: 1us }
  - { name: fate.36, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: connect, by: store2, nth: 11 }, for: 1us }
  - { name: fate.37, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 13 }, for: 1us }
  - { name: fate.38, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.39, bias: store2 -> store1, toward: late, before: { send: ack, by: store2, nth: 2 }, for: 1us }
  - { name: fate.4, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: "200", by: store2, nth: 7 }, for: 1us }
  - { name: fate.40, bias: [store2 -> store1, store2 -> c1, store2 -> c2, store2 -> c3], toward: late, before: { send: "200", by: store2, nth: 8 }, for: 1us }
  - { name: fate.5, bias: store2 -> store1, toward: late, before: { send: accept, by: store2, nth: 1 }, for: 1us }
  - { name: fate.6, bias: [store1 -> store2, store1 -> c1, store1 -> c2, store1 -> c3], toward: late, before: { send: end, by: store1, nth: 1 }, for: 1us }
  - { name: fate.7, bias: store1 -> store2, toward: late, before: { send: "200", by: store1, nth: 1 }, for: 1us }
  - { name: fate.8, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 4 }, for: 1us }
  - { name: fate.9, bias: store2 -> store1, toward: late, before: { send: connect, by: store2, nth: 7 }, for: 1us }
  - { name: partition-1, partition: [[store2], [store1, c1, c2, c3]], at: 100ms, for: 12s }
plan:
  - { id: o1, client: c3, at: 330.618ms, f: read }
  - { id: o2, client: c3, at: 348.867ms, f: write, value: 2 }
  - { id: o3, client: c2, at: 602.01ms, f: write, value: 3 }
  - { id: o4, client: c2, at: 717.587ms, f: read }
  - { id: o5, client: c1, at: 806.978ms, f: read }
  - { id: o6, client: c3, at: 1.693734s, f: write, value: 6 }
  - { id: o7, client: c1, at: 1.845243s, f: write, value: 7 }
  - { id: o8, client: c2, at: 2.353703s, f: write, value: 8 }
  - { id: o9, client: c2, at: 2.382934s, f: read }
  - { id: o10, client: c3, at: 2.866224s, f: read }
  - { id: o11, client: c3, at: 3.144272s, f: write, value: 11 }
  - { id: o12, client: c1, at: 3.204694s, f: write, value: 12 }
  - { id: o13, client: c1, at: 4.293018s, f: read }
  - { id: o14, client: c3, at: 4.980463s, f: read }
  - { id: o15, client: c3, at: 5.701879s, f: write, value: 15 }
  - { id: o16, client: c1, at: 6.240158s, f: write, value: 16 }
  - { id: o17, client: c2, at: 7.613306s, f: write, value: 17 }
  - { id: o18, client: c1, at: 7.853894s, f: write, value: 18 }
  - { id: o19, client: c3, at: 7.861996s, f: read }
  - { id: o20, client: c1, at: 7.873371s, f: write, value: 20 }
  - { id: o21, client: c1, at: 7.900556s, f: read }
  - { id: o22, client: c3, at: 8.368521s, f: write, value: 22 }
  - { id: o23, client: c2, at: 8.476417s, f: write, value: 23 }
  - { id: o24, client: c2, at: 10.133518s, f: read }
  - { id: o25, client: c3, at: 10.344999s, f: read }
  - { id: o26, client: c2, at: 10.774968s, f: read }
  - { id: o27, client: c3, at: 10.790287s, f: write, value: 27 }
  - { id: o28, client: c2, at: 11.308745s, f: read }
  - { id: o29, client: c1, at: 11.732309s, f: write, value: 29 }
  - { id: o30, client: c3, at: 11.900144s, f: write, value: 30 }
  - { id: o31, client: c2, at: 12.101981s, f: read }
  - { id: o32, client: c1, at: 12.247315s, f: write, value: 32 }
  - { id: o33, client: c3, at: 12.681955s, f: write, value: 33 }
  - { id: o34, client: c1, at: 13.096312s, f: read }
  - { id: o35, client: c3, at: 13.261902s, f: write, value: 35 }
  - { id: o36, client: c3, at: 13.622701s, f: read }
  - { id: o37, client: c2, at: 13.776121s, f: write, value: 37 }
  - { id: o38, client: c2, at: 14.406975s, f: write, value: 38 }
  - { id: o39, client: c1, at: 14.711072s, f: read }
  - { id: o40, client: c3, at: 14.74999s, f: write, value: 40 }
