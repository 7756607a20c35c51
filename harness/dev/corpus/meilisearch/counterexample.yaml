# starts is violated: search cannot be restarted: it exited 11 times in a row, last with code 1: Version file is corrupted and thus Meilisearch is unable to determine the version of the database.
format: 12
edition: 15
violated: starts
description: Meilisearch starts again after a power cut soon after its first start
app: "./meilisearch.app.ts"
nodes: [search]
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  records: { operations: 10, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 1.18s
faults:
  - { name: fate.1, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 1 }, for: 1us }
  - { name: fate.10, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 3 }, for: 1us }
  - { name: fate.11, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 1 }, for: 1us }
  - { name: fate.12, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 1 }, for: 1us }
  - { name: fate.13, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 2 }, for: 1us }
  - { name: fate.14, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 2 }, for: 1us }
  - { name: fate.15, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 10 }, for: 1us }
  - { name: fate.16, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 8 }, for: 1us }
  - { name: fate.17, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 3 }, for: 1us }
  - { name: fate.18, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 1 }, for: 1us }
  - { name: fate.19, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 2 }, for: 1us }
  - { name: fate.2, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 2 }, for: 1us }
  - { name: fate.20, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 3 }, for: 1us }
  - { name: fate.21, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 2 }, for: 1us }
  - { name: fate.22, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 3 }, for: 1us }
  - { name: fate.23, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 3 }, for: 1us }
  - { name: fate.24, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 2 }, for: 1us }
  - { name: fate.25, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 3 }, for: 1us }
  - { name: fate.26, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 1 }, for: 1us }
  - { name: fate.27, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 2 }, for: 1us }
  - { name: fate.28, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 1 }, for: 1us }
  - { name: fate.29, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 2 }, for: 1us }
  - { name: fate.3, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 1 }, for: 1us }
  - { name: fate.30, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 3 }, for: 1us }
  - { name: fate.31, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 12 }, for: 1us }
  - { name: fate.32, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 3 }, for: 1us }
  - { name: fate.33, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 2 }, for: 1us }
  - { name: fate.34, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 2 }, for: 1us }
  - { name: fate.35, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 9 }, for: 1us }
  - { name: fate.36, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 1 }, for: 1us }
  - { name: fate.37, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 2 }, for: 1us }
  - { name: fate.38, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 1 }, for: 1us }
  - { name: fate.39, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 1 }, for: 1us }
  - { name: fate.4, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: accept, by: search, nth: 1 }, for: 1us }
  - { name: fate.40, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 3 }, for: 1us }
  - { name: fate.5, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 8 }, for: 1us }
  - { name: fate.6, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "202", by: search, nth: 4 }, for: 1us }
  - { name: fate.7, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 13 }, for: 1us }
  - { name: fate.8, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: reset, by: search, nth: 3 }, for: 1us }
  - { name: fate.9, bias: [search -> c1, search -> c2, search -> c3], toward: late, before: { send: "200", by: search, nth: 5 }, for: 1us }
  - { name: power-cut-1, power-cut: search, between: any, at: 318.016ms, for: 10ms }
plan:
  - { id: o1, client: c3, at: 293.759ms, f: read }
  - { id: o2, client: c3, at: 323.863ms, f: read }
  - { id: o3, client: c1, at: 344.211ms, f: append, value: 3 }
  - { id: o4, client: c1, at: 423.341ms, f: read }
  - { id: o5, client: c3, at: 474.003ms, f: append, value: 5 }
  - { id: o6, client: c3, at: 742.831ms, f: read }
  - { id: o7, client: c1, at: 760.123ms, f: read }
  - { id: o8, client: c1, at: 802.496ms, f: append, value: 8 }
  - { id: o9, client: c2, at: 822.179ms, f: read }
  - { id: o10, client: c3, at: 875.724ms, f: read }
