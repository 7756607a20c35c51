# starts is violated: raft3 does not serve again: 2m after the faults have ended, it still does not listen on port 7000; its process listens on 7800, and last printed:   at Records.main(Records.java:72)
format: 6
description: jgroups-raft starts again after a kill
app: "./records.app.ts"
env: { MAX_LOG_SIZE: "100" }
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 60, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 5
heal: 3.6s
faults:
  - { name: fate.1, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 39 }, for: 1us }
  - { name: fate.10, bias: raft3 -> raft2, toward: late, before: { send: data, by: raft3, nth: 45 }, for: 1us }
  - { name: fate.11, bias: raft2 -> raft3, toward: late, before: { send: ack, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.12, bias: raft3 -> raft2, toward: late, before: { send: data, by: raft3, nth: 60 }, for: 1us }
  - { name: fate.13, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: data, by: raft3, nth: 72 }, for: 1us }
  - { name: fate.14, bias: raft2 -> raft3, toward: late, before: { send: data, by: raft2, nth: 24 }, for: 1us }
  - { name: fate.15, bias: raft3 -> raft1, toward: late, before: { send: ack, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.16, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: accept, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.17, bias: raft1 -> raft3, toward: late, before: { send: data, by: raft1, nth: 169 }, for: 1us }
  - { name: fate.18, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: ack, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.19, bias: raft1 -> raft3, toward: late, before: { send: ack, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.2, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 66 }, for: 1us }
  - { name: fate.20, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 84 }, for: 1us }
  - { name: fate.21, bias: raft3 -> raft2, toward: late, before: { send: ack, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.22, bias: raft2 -> raft1, toward: late, before: { send: accept, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.23, bias: raft3 -> raft1, toward: late, before: { send: data, by: raft3, nth: 103 }, for: 1us }
  - { name: fate.24, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: accept, by: raft1, nth: 2 }, for: 1us }
  - { name: fate.25, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 27 }, for: 1us }
  - { name: fate.26, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: accept, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.27, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: ack, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.28, bias: raft3 -> raft2, toward: late, before: { send: data, by: raft3, nth: 111 }, for: 1us }
  - { name: fate.29, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 58 }, for: 1us }
  - { name: fate.3, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: data, by: raft3, nth: 91 }, for: 1us }
  - { name: fate.30, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: data, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.31, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: accept, by: raft1, nth: 2 }, for: 1us }
  - { name: fate.32, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: ack, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.33, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: data, by: raft3, nth: 17 }, for: 1us }
  - { name: fate.34, bias: raft2 -> raft3, toward: late, before: { send: ack, by: raft2, nth: 3 }, for: 1us }
  - { name: fate.35, bias: raft2 -> raft1, toward: late, before: { send: ack, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.36, bias: raft2 -> raft3, toward: late, before: { send: accept, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.37, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: ack, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.38, bias: raft1 -> raft3, toward: late, before: { send: accept, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.39, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: ack, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.4, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: ack, by: raft2, nth: 3 }, for: 1us }
  - { name: fate.40, bias: raft3 -> raft2, toward: late, before: { send: accept, by: raft3, nth: 1 }, for: 1us }
  - { name: fate.5, bias: raft1 -> raft2, toward: late, before: { send: data, by: raft1, nth: 105 }, for: 1us }
  - { name: fate.6, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 26 }, for: 1us }
  - { name: fate.7, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: data, by: raft1, nth: 147 }, for: 1us }
  - { name: fate.8, bias: raft2 -> raft1, toward: late, before: { send: data, by: raft2, nth: 107 }, for: 1us }
  - { name: fate.9, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: accept, by: raft1, nth: 1 }, for: 1us }
  - { name: kill-1, kill: raft3, between: handlers, before: { step: "raft: write state_snapshot.raft after create state_snapshot.raft", nth: 1 }, for: 100ms }
plan:
  - { id: o1, client: c2, at: 2.64411s, f: append, value: 1 }
  - { id: o2, client: c3, at: 2.697938s, f: append, value: 2 }
  - { id: o3, client: c1, at: 2.70674s, f: read }
  - { id: o4, client: c2, at: 2.707435s, f: read }
  - { id: o5, client: c1, at: 2.72141s, f: read }
  - { id: o6, client: c1, at: 2.721557s, f: append, value: 6 }
  - { id: o7, client: c2, at: 2.779872s, f: read }
  - { id: o8, client: c2, at: 2.793925s, f: append, value: 8 }
  - { id: o9, client: c3, at: 2.800457s, f: read }
  - { id: o10, client: c1, at: 2.801067s, f: append, value: 10 }
  - { id: o11, client: c3, at: 2.807363s, f: read }
  - { id: o12, client: c1, at: 2.814704s, f: append, value: 12 }
  - { id: o13, client: c2, at: 2.826595s, f: read }
  - { id: o14, client: c2, at: 2.871418s, f: read }
  - { id: o15, client: c1, at: 2.916546s, f: append, value: 15 }
  - { id: o16, client: c2, at: 2.921488s, f: read }
  - { id: o17, client: c3, at: 2.923385s, f: read }
  - { id: o18, client: c2, at: 2.924174s, f: append, value: 18 }
  - { id: o19, client: c2, at: 2.946661s, f: append, value: 19 }
  - { id: o20, client: c3, at: 3.018041s, f: append, value: 20 }
  - { id: o21, client: c1, at: 3.025658s, f: read }
  - { id: o22, client: c2, at: 3.033599s, f: read }
  - { id: o23, client: c1, at: 3.042211s, f: read }
  - { id: o24, client: c2, at: 3.042743s, f: read }
  - { id: o25, client: c3, at: 3.063995s, f: read }
  - { id: o26, client: c3, at: 3.077849s, f: read }
  - { id: o27, client: c2, at: 3.093188s, f: read }
  - { id: o28, client: c2, at: 3.093596s, f: read }
  - { id: o29, client: c1, at: 3.117872s, f: read }
  - { id: o30, client: c2, at: 3.118425s, f: append, value: 30 }
  - { id: o31, client: c1, at: 3.136391s, f: read }
  - { id: o32, client: c2, at: 3.195673s, f: read }
  - { id: o33, client: c1, at: 3.205992s, f: read }
  - { id: o34, client: c2, at: 3.208088s, f: read }
  - { id: o35, client: c1, at: 3.232005s, f: append, value: 35 }
  - { id: o36, client: c2, at: 3.234169s, f: append, value: 36 }
  - { id: o37, client: c3, at: 3.236219s, f: append, value: 37 }
  - { id: o38, client: c3, at: 3.244433s, f: read }
  - { id: o39, client: c3, at: 3.250167s, f: append, value: 39 }
  - { id: o40, client: c3, at: 3.270214s, f: append, value: 40 }
  - { id: o41, client: c1, at: 3.273657s, f: append, value: 41 }
  - { id: o42, client: c3, at: 3.311897s, f: append, value: 42 }
  - { id: o43, client: c3, at: 3.331058s, f: read }
  - { id: o44, client: c3, at: 3.345224s, f: read }
  - { id: o45, client: c2, at: 3.364233s, f: read }
  - { id: o46, client: c3, at: 3.371166s, f: append, value: 46 }
  - { id: o47, client: c3, at: 3.379707s, f: read }
  - { id: o48, client: c2, at: 3.385713s, f: append, value: 48 }
  - { id: o49, client: c3, at: 3.416552s, f: append, value: 49 }
  - { id: o50, client: c3, at: 3.420269s, f: append, value: 50 }
  - { id: o51, client: c2, at: 3.441612s, f: read }
  - { id: o52, client: c3, at: 3.455309s, f: append, value: 52 }
  - { id: o53, client: c1, at: 3.478907s, f: append, value: 53 }
  - { id: o54, client: c2, at: 3.570984s, f: append, value: 54 }
  - { id: o55, client: c3, at: 3.572181s, f: append, value: 55 }
  - { id: o56, client: c1, at: 3.575994s, f: append, value: 56 }
  - { id: o57, client: c1, at: 3.584878s, f: append, value: 57 }
  - { id: o58, client: c1, at: 3.590323s, f: append, value: 58 }
  - { id: o59, client: c2, at: 3.59407s, f: read }
  - { id: o60, client: c1, at: 3.599671s, f: read }
