# keeps-edits was violated: lost: tab1 added amberFox at 500ms, but tab1 lacks it 10s after the faults had ended. It counted as saved at 500ms (saved: on-reply), because tab1 had responded; its process left in order at 522ms.
format: 11
description: page
app: "../page.app.js"
nodes: { tab: [tab1], server: [server] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  edits: { operations: 6, within: 2s, mix: { add: 2, remove: 1, custom: 0 }, saved: on-reply, tabs-apart: 100ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [keeps-edits, invariants]
expect: valid
seed: 2
start-offsets: { tab1: 0s, server: 3ms }
heal: 1s
faults:
  - { name: terminate-1, terminate: tab1, grace: 10s, at: 522ms, for: 1ms }
plan:
  - { id: o1, client: c1, at: 500ms, f: add, replica: tab1, item: amberFox }
