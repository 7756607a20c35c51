# records-kept is violated: lost: c1 added 18 and was acknowledged, but c2's "read -> [2,5,7,12,13,16]" lacks it (the clients were connected to raft1, raft3).
format: 12
edition: 15
violated: records-kept
description: jgroups-raft keeps its records when the leader is cut off
app: "./records.app.ts"
env: { READS: get }
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 60, within: 6s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 3
ending: requests-first
watch: short
heal: 8.59s
faults:
  - { name: fate.1, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: accept, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.10, bias: raft1 -> raft2, toward: late, before: { send: connect, by: raft1, nth: 3 }, for: 1us }
  - { name: fate.11, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: ack, by: raft3, nth: 9 }, for: 1us }
  - { name: fate.12, bias: raft2 -> raft3, toward: late, before: { send: ack, by: raft2, nth: 10 }, for: 1us }
  - { name: fate.13, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: connect, by: raft2, nth: 3 }, for: 1us }
  - { name: fate.14, bias: raft1 -> raft2, toward: late, before: { send: reset, by: raft1, nth: 1 }, for: 1us }
  - { name: fate.15, bias: raft2 -> raft1, toward: late, before: { send: connect, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.16, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: reset, by: raft1, nth: 3 }, for: 1us }
  - { name: fate.17, bias: raft2 -> raft3, toward: late, before: { send: connect, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.18, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: reset, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.19, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: connect, by: raft1, nth: 3 }, for: 1us }
  - { name: fate.2, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: end, by: raft3, nth: 1 }, for: 1us }
  - { name: fate.20, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: reset, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.21, bias: raft3 -> raft2, toward: late, before: { send: connect, by: raft3, nth: 6 }, for: 1us }
  - { name: fate.22, bias: raft2 -> raft1, toward: late, before: { send: connect, by: raft2, nth: 3 }, for: 1us }
  - { name: fate.23, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: data, by: raft3, nth: 135 }, for: 1us }
  - { name: fate.24, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: reset, by: raft2, nth: 4 }, for: 1us }
  - { name: fate.25, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: connect, by: raft3, nth: 3 }, for: 1us }
  - { name: fate.26, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: data, by: raft2, nth: 106 }, for: 1us }
  - { name: fate.27, bias: raft3 -> raft2, toward: late, before: { send: reset, by: raft3, nth: 5 }, for: 1us }
  - { name: fate.28, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: accept, by: raft1, nth: 4 }, for: 1us }
  - { name: fate.29, bias: raft3 -> raft2, toward: late, before: { send: accept, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.3, bias: raft3 -> raft1, toward: late, before: { send: end, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.30, bias: raft2 -> raft1, toward: late, before: { send: connect, by: raft2, nth: 5 }, for: 1us }
  - { name: fate.31, bias: raft2 -> raft1, toward: late, before: { send: ack, by: raft2, nth: 11 }, for: 1us }
  - { name: fate.32, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: reset, by: raft2, nth: 3 }, for: 1us }
  - { name: fate.33, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: end, by: raft3, nth: 1 }, for: 1us }
  - { name: fate.34, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: end, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.35, bias: raft1 -> raft3, toward: late, before: { send: data, by: raft1, nth: 130 }, for: 1us }
  - { name: fate.36, bias: [raft1 -> raft2, raft1 -> raft3, raft1 -> c1, raft1 -> c2, raft1 -> c3], toward: late, before: { send: end, by: raft1, nth: 3 }, for: 1us }
  - { name: fate.37, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: ack, by: raft2, nth: 21 }, for: 1us }
  - { name: fate.38, bias: raft2 -> raft3, toward: late, before: { send: data, by: raft2, nth: 93 }, for: 1us }
  - { name: fate.39, bias: raft2 -> raft1, toward: late, before: { send: reset, by: raft2, nth: 4 }, for: 1us }
  - { name: fate.4, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: reset, by: raft2, nth: 4 }, for: 1us }
  - { name: fate.40, bias: raft2 -> raft3, toward: late, before: { send: data, by: raft2, nth: 15 }, for: 1us }
  - { name: fate.5, bias: raft1 -> raft3, toward: late, before: { send: data, by: raft1, nth: 153 }, for: 1us }
  - { name: fate.6, bias: [raft2 -> raft1, raft2 -> raft3, raft2 -> c1, raft2 -> c2, raft2 -> c3], toward: late, before: { send: accept, by: raft2, nth: 1 }, for: 1us }
  - { name: fate.7, bias: raft2 -> raft1, toward: late, before: { send: reset, by: raft2, nth: 2 }, for: 1us }
  - { name: fate.8, bias: [raft3 -> raft1, raft3 -> raft2, raft3 -> c1, raft3 -> c2, raft3 -> c3], toward: late, before: { send: end, by: raft3, nth: 2 }, for: 1us }
  - { name: fate.9, bias: raft2 -> raft1, toward: late, before: { send: accept, by: raft2, nth: 2 }, for: 1us }
  - { name: partition-1, partition: likely-leader, clients: keep, at: 3.59s, for: 5s }
plan:
  - { id: o1, client: c2, at: 2.628344s, f: read }
  - { id: o2, client: c3, at: 2.631758s, f: append, value: 2 }
  - { id: o3, client: c3, at: 2.657874s, f: read }
  - { id: o4, client: c1, at: 2.678018s, f: read }
  - { id: o5, client: c2, at: 2.70585s, f: append, value: 5 }
  - { id: o6, client: c1, at: 2.858326s, f: read }
  - { id: o7, client: c2, at: 2.867768s, f: append, value: 7 }
  - { id: o8, client: c2, at: 3.208982s, f: read }
  - { id: o9, client: c1, at: 3.30687s, f: read }
  - { id: o10, client: c1, at: 3.324898s, f: read }
  - { id: o11, client: c2, at: 3.378216s, f: read }
  - { id: o12, client: c1, at: 3.389176s, f: append, value: 12 }
  - { id: o13, client: c2, at: 3.444086s, f: append, value: 13 }
  - { id: o14, client: c3, at: 3.472262s, f: read }
  - { id: o15, client: c1, at: 3.487665s, f: read }
  - { id: o16, client: c1, at: 3.513294s, f: append, value: 16 }
  - { id: o17, client: c1, at: 3.757175s, f: append, value: 17 }
  - { id: o18, client: c1, at: 3.989497s, f: append, value: 18 }
  - { id: o19, client: c3, at: 4.088887s, f: append, value: 19 }
  - { id: o20, client: c3, at: 4.203624s, f: append, value: 20 }
  - { id: o21, client: c1, at: 4.212662s, f: read }
  - { id: o22, client: c1, at: 4.244833s, f: append, value: 22 }
  - { id: o23, client: c1, at: 4.253477s, f: append, value: 23 }
  - { id: o24, client: c2, at: 4.662348s, f: append, value: 24 }
  - { id: o25, client: c3, at: 4.764387s, f: read }
  - { id: o26, client: c3, at: 5.046014s, f: append, value: 26 }
  - { id: o27, client: c2, at: 5.136584s, f: read }
  - { id: o28, client: c3, at: 5.153372s, f: append, value: 28 }
  - { id: o29, client: c2, at: 5.185836s, f: read }
  - { id: o30, client: c1, at: 5.270282s, f: append, value: 30 }
  - { id: o31, client: c1, at: 5.278505s, f: append, value: 31 }
  - { id: o32, client: c3, at: 5.425457s, f: append, value: 32 }
  - { id: o33, client: c3, at: 5.644089s, f: read }
  - { id: o34, client: c3, at: 5.792738s, f: read }
  - { id: o35, client: c3, at: 5.838288s, f: read }
  - { id: o36, client: c3, at: 6.044632s, f: read }
  - { id: o37, client: c3, at: 6.063996s, f: read }
  - { id: o38, client: c1, at: 6.212943s, f: read }
  - { id: o39, client: c3, at: 6.306582s, f: append, value: 39 }
  - { id: o40, client: c2, at: 6.364817s, f: read }
  - { id: o41, client: c1, at: 6.68475s, f: read }
  - { id: o42, client: c2, at: 6.71505s, f: read }
  - { id: o43, client: c3, at: 6.795698s, f: append, value: 43 }
  - { id: o44, client: c3, at: 6.891293s, f: read }
  - { id: o45, client: c3, at: 6.926997s, f: read }
  - { id: o46, client: c2, at: 6.990629s, f: append, value: 46 }
  - { id: o47, client: c1, at: 7.275574s, f: read }
  - { id: o48, client: c1, at: 7.297172s, f: read }
  - { id: o49, client: c2, at: 7.337271s, f: read }
  - { id: o50, client: c1, at: 7.43105s, f: read }
  - { id: o51, client: c2, at: 7.471394s, f: append, value: 51 }
  - { id: o52, client: c2, at: 7.528232s, f: read }
  - { id: o53, client: c1, at: 7.540437s, f: read }
  - { id: o54, client: c3, at: 7.618891s, f: append, value: 54 }
  - { id: o55, client: c1, at: 7.926802s, f: append, value: 55 }
  - { id: o56, client: c2, at: 7.954814s, f: append, value: 56 }
  - { id: o57, client: c1, at: 8.041319s, f: read }
  - { id: o58, client: c1, at: 8.287211s, f: append, value: 58 }
  - { id: o59, client: c2, at: 8.493377s, f: read }
  - { id: o60, client: c3, at: 8.504062s, f: append, value: 60 }
