# liveness is violated: ids2 failed "generate" for 2m after everything had healed, although all servers had succeeded before the faults and the others still do; the last error was: no id
format: 6
description: c.errors
app: "./c.app.ts"
env: { BUG: errors }
nodes: [ids1, ids2]
clients: { names: [c1, c2], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  unique-ids: { operations: 30, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [unique, invariants]
expect: valid
seed: 2000007
heal: 600ms
faults:
  - { name: kill-1, kill: ids2, between: handlers, at: 577ms, for: 1ms }
plan:
  - { id: o5, client: c2, at: 500ms, f: generate }
  - { id: o25, client: c1, at: 500ms, f: generate }
inputs:
  processor: "Intel(R) Xeon(R) Processor"
  files:
    "/app/ids": "a0441338f3bcc6af"
    "/etc/ld.so.cache": "054e11cee71ebc73"
    "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2": "02bcda52c1a5dfc2"
    "/usr/lib/x86_64-linux-gnu/libc.so.6": "6b4a45352fd0c540"
