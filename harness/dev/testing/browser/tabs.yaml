format: 12
description: a tab is killed after it has saved its cursor, and before it has saved the edits
app: ../../../../scenarios/apps/tabs/tabs.app.js
env: { BUG: saves-cursor-first }
nodes: { tab: [tab2, tab3], server: [server] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  edits: { operations: 30, within: 8s, mix: { add: 2, remove: 1, custom: 0 }, saved: on-reply, tabs-apart: 100ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [keeps-edits, invariants]
invariants:
  - { name: one-leader, one-at-a-time: isLeader, at-least-one: end, per: profile }
  - { never: uncaught-error }
seed: 4000023
start-offsets: { tab2: 6ms, tab3: 5ms, server: 0s }
ending: quiet-first
heal: 2.16s
faults:
  - { name: between-writes, kill: storage-commit, between: handlers, when: { fact: storage-commit, nth: 1, from: 1500ms }, for: 1ms }
plan:
  - { id: o4, client: c1, at: 1s, f: add, replica: tab2, item: darkYak }
