# unique is violated: duplicate: c1's "generate -> 1" and c1's "generate -> 1" both got 1.
format: 5
description: c.power-cut
app: "./c.app.ts"
env: { BUG: truncates }
nodes: [ids]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 6, within: 2s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [unique, invariants]
expect: valid
seed: 1
heal: 2s
faults:
  - { name: fate.1, bias: ids -> c1, toward: late, before: { send: ack, by: ids, nth: 1 }, for: 1us }
  - { name: fate.10, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 5 }, for: 1us }
  - { name: fate.11, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 1 }, for: 1us }
  - { name: fate.12, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 3 }, for: 1us }
  - { name: fate.13, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 1 }, for: 1us }
  - { name: fate.14, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 1 }, for: 1us }
  - { name: fate.15, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 5 }, for: 1us }
  - { name: fate.16, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 4 }, for: 1us }
  - { name: fate.17, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 2 }, for: 1us }
  - { name: fate.18, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 2 }, for: 1us }
  - { name: fate.19, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 3 }, for: 1us }
  - { name: fate.2, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 5 }, for: 1us }
  - { name: fate.20, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 5 }, for: 1us }
  - { name: fate.21, bias: ids -> c1, toward: late, before: { send: ack, by: ids, nth: 3 }, for: 1us }
  - { name: fate.22, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 2 }, for: 1us }
  - { name: fate.23, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 6 }, for: 1us }
  - { name: fate.24, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 1 }, for: 1us }
  - { name: fate.25, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 4 }, for: 1us }
  - { name: fate.26, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 1 }, for: 1us }
  - { name: fate.27, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 1 }, for: 1us }
  - { name: fate.28, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 1 }, for: 1us }
  - { name: fate.29, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 3 }, for: 1us }
  - { name: fate.3, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 1 }, for: 1us }
  - { name: fate.30, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 4 }, for: 1us }
  - { name: fate.31, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 5 }, for: 1us }
  - { name: fate.32, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 2 }, for: 1us }
  - { name: fate.33, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 4 }, for: 1us }
  - { name: fate.34, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 6 }, for: 1us }
  - { name: fate.35, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 4 }, for: 1us }
  - { name: fate.36, bias: ids -> c1, toward: late, before: { send: ack, by: ids, nth: 2 }, for: 1us }
  - { name: fate.37, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 6 }, for: 1us }
  - { name: fate.38, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 3 }, for: 1us }
  - { name: fate.39, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 1 }, for: 1us }
  - { name: fate.4, bias: ids -> c1, toward: late, before: { send: end, by: ids, nth: 1 }, for: 1us }
  - { name: fate.40, bias: ids -> c1, toward: late, before: { send: ack, by: ids, nth: 3 }, for: 1us }
  - { name: fate.5, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 4 }, for: 1us }
  - { name: fate.6, bias: ids -> c1, toward: late, before: { send: accept, by: ids, nth: 6 }, for: 1us }
  - { name: fate.7, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 6 }, for: 1us }
  - { name: fate.8, bias: ids -> c1, toward: late, before: { send: reset, by: ids, nth: 2 }, for: 1us }
  - { name: fate.9, bias: ids -> c1, toward: late, before: { send: "200", by: ids, nth: 3 }, for: 1us }
  - { name: power-cut-1, power-cut: ids, between: handlers, after: { write: "/data/counter", nth: 6 }, for: 10ms }
plan:
  - { id: o1, client: c1, at: 114.713ms, f: generate }
  - { id: o2, client: c1, at: 295.548ms, f: generate }
  - { id: o3, client: c1, at: 1.24547s, f: generate }
  - { id: o4, client: c1, at: 1.563672s, f: generate }
  - { id: o5, client: c1, at: 1.643976s, f: generate }
  - { id: o6, client: c1, at: 1.697375s, f: generate }
inputs:
  processor: AMD EPYC
  files:
    "/app/ids": "be4357eb0d934ff5"
    "/etc/ld.so.cache": "fe3fe57ba0b5444d"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
