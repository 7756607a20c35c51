# unique is violated: duplicate: c1's "generate -> 1" and c1's "generate -> 1" both got 1.
format: 5
description: c.power-cut
app: "./c.app.ts"
env: { BUG: truncates }
nodes: [ids]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 6, within: 2s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [unique, invariants]
expect: valid
seed: 1
heal: 1.6s
faults:
  - { name: power-cut-1, power-cut: ids, between: handlers, at: 1.5747s, for: 1ms }
plan:
  - { id: o3, client: c1, at: 1s, f: generate }
  - { id: o4, client: c1, at: 1.564s, f: generate }
inputs:
  processor: AMD EPYC
  files:
    "/app/ids": "be4357eb0d934ff5"
    "/etc/ld.so.cache": "fe3fe57ba0b5444d"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
