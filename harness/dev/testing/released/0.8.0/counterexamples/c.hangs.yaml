# starts is violated: ids2 does not serve again: 2m after the faults have ended, it still does not listen on port 7000; its process is running
format: 6
description: c.hangs
app: "./c.app.ts"
env: { BUG: hangs }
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
heal: 2s
faults:
  - { name: kill-1, kill: ids2, between: handlers, at: 2s, for: 1ms }
plan: []
inputs:
  processor: "Intel(R) Xeon(R) Processor"
  files:
    "/app/ids": "a0441338f3bcc6af"
    "/etc/ld.so.cache": "054e11cee71ebc73"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
