# starts is violated: store cannot be restarted: it exited 11 times in a row, last with code 1: 2026/01/12 13:48:22 leveldb: manifest corrupted (field 'comparer'): missing [file=MANIFEST-000006]
format: 12
edition: 15
violated: starts
description: A store on goleveldb opens again after a power cut
app: "./store.app.ts"
program-hash: "sha256:ac35148c1040106e"
nodes: [store]
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  register: { operations: 20, within: 2s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 2
ending: quiet-first
watch: short
heal: 2s
faults:
  - { name: fate.1, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 4 }, for: 1us }
  - { name: fate.10, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 4 }, for: 1us }
  - { name: fate.11, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 55 }, for: 1us }
  - { name: fate.12, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 1 }, for: 1us }
  - { name: fate.13, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 5 }, for: 1us }
  - { name: fate.14, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 37 }, for: 1us }
  - { name: fate.15, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 8 }, for: 1us }
  - { name: fate.16, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 55 }, for: 1us }
  - { name: fate.17, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 38 }, for: 1us }
  - { name: fate.18, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 6 }, for: 1us }
  - { name: fate.19, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 5 }, for: 1us }
  - { name: fate.2, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 2 }, for: 1us }
  - { name: fate.20, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 31 }, for: 1us }
  - { name: fate.21, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 6 }, for: 1us }
  - { name: fate.22, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 35 }, for: 1us }
  - { name: fate.23, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 4 }, for: 1us }
  - { name: fate.24, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 15 }, for: 1us }
  - { name: fate.25, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 5 }, for: 1us }
  - { name: fate.26, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 1 }, for: 1us }
  - { name: fate.27, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 3 }, for: 1us }
  - { name: fate.28, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 8 }, for: 1us }
  - { name: fate.29, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 1 }, for: 1us }
  - { name: fate.3, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 3 }, for: 1us }
  - { name: fate.30, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: reset, by: store, nth: 5 }, for: 1us }
  - { name: fate.31, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 2 }, for: 1us }
  - { name: fate.32, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 6 }, for: 1us }
  - { name: fate.33, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 2 }, for: 1us }
  - { name: fate.34, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 3 }, for: 1us }
  - { name: fate.35, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 41 }, for: 1us }
  - { name: fate.36, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 15 }, for: 1us }
  - { name: fate.37, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 5 }, for: 1us }
  - { name: fate.38, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 8 }, for: 1us }
  - { name: fate.39, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 35 }, for: 1us }
  - { name: fate.4, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 5 }, for: 1us }
  - { name: fate.40, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 49 }, for: 1us }
  - { name: fate.5, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: "200", by: store, nth: 1 }, for: 1us }
  - { name: fate.6, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: refused, by: store, nth: 9 }, for: 1us }
  - { name: fate.7, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 3 }, for: 1us }
  - { name: fate.8, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 1 }, for: 1us }
  - { name: fate.9, bias: [store -> c1, store -> c2, store -> c3], toward: late, before: { send: accept, by: store, nth: 3 }, for: 1us }
  - { name: power-cut-1.4, power-cut: store, between: handlers, after: { send: reset, by: store, nth: 5 }, for: 10ms }
  - { name: power-cut-1.8, power-cut: store, between: handlers, before: { fact: exits with code 1, by: store, nth: 4 }, for: 10ms }
  - { name: power-cut-1.1, power-cut: store, between: any, at: 201.448ms, for: 10ms }
  - { name: power-cut-1.2, power-cut: store, between: handlers, at: 402.395ms, for: 10ms }
  - { name: power-cut-1.3, power-cut: store, between: handlers, at: 603.91ms, for: 10ms }
  - { name: power-cut-1.5, power-cut: store, between: any, at: 1.00439s, for: 10ms }
  - { name: power-cut-1.6, power-cut: store, between: handlers, at: 1.204976s, for: 10ms }
  - { name: power-cut-1.7, power-cut: store, between: handlers, at: 1.405376s, for: 10ms }
  - { name: power-cut-1.9, power-cut: store, between: handlers, at: 1.807259s, for: 10ms }
plan:
  - { id: o1, client: c3, at: 100.812ms, f: write, value: 1 }
  - { id: o2, client: c1, at: 253.857ms, f: write, value: 2 }
  - { id: o3, client: c3, at: 482.507ms, f: read }
  - { id: o4, client: c1, at: 529.094ms, f: read }
  - { id: o5, client: c3, at: 540.36ms, f: write, value: 5 }
  - { id: o6, client: c1, at: 616.408ms, f: read }
  - { id: o7, client: c3, at: 913.471ms, f: read }
  - { id: o8, client: c2, at: 928.415ms, f: read }
  - { id: o9, client: c2, at: 1.078258s, f: write, value: 9 }
  - { id: o10, client: c1, at: 1.112473s, f: read }
  - { id: o11, client: c2, at: 1.149775s, f: read }
  - { id: o12, client: c1, at: 1.201031s, f: read }
  - { id: o13, client: c1, at: 1.345206s, f: read }
  - { id: o14, client: c2, at: 1.424151s, f: write, value: 14 }
  - { id: o15, client: c1, at: 1.583193s, f: write, value: 15 }
  - { id: o16, client: c2, at: 1.630366s, f: write, value: 16 }
  - { id: o17, client: c2, at: 1.833824s, f: write, value: 17 }
  - { id: o18, client: c1, at: 1.847924s, f: write, value: 18 }
  - { id: o19, client: c3, at: 1.874256s, f: write, value: 19 }
  - { id: o20, client: c3, at: 1.950974s, f: write, value: 20 }
