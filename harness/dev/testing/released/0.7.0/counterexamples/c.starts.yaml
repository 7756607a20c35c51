# starts is violated: ids cannot be restarted: it crashed on startup 3 times in a row with the counter file already exists
format: 5
description: c.starts
app: "./c.app.ts"
env: { BUG: starts }
nodes: [ids]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 6, within: 2s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [unique, invariants]
expect: valid
seed: 3000010
heal: 1.165001s
faults:
  - { name: kill-1, kill: ids, between: handlers, at: 0s, for: 1ms }
plan: []
inputs:
  processor: AMD EPYC
  files:
    "/app/ids": "be4357eb0d934ff5"
    "/etc/ld.so.cache": "fe3fe57ba0b5444d"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
