# starts is violated: ids2 cannot be restarted: it exited 11 times in a row, last with code 3: the index is stale
format: 6
description: c.loops
app: "./c.app.ts"
env: { BUG: loops }
nodes: [ids2]
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 30, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [unique, invariants]
expect: valid
seed: 1
heal: 100ms
faults:
  - { name: kill-1, kill: ids2, between: handlers, at: 0s, for: 1ms }
plan: []
inputs:
  processor: "Intel(R) Xeon(R) Processor"
  files:
    "/app/ids": "a0441338f3bcc6af"
    "/etc/ld.so.cache": "054e11cee71ebc73"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
