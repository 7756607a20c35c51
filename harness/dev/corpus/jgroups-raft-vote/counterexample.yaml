# starts is violated: raft3 does not serve again: 2m after the faults have ended, it still does not listen on port 7000, as it does without faults; its process listens on 7800, and last printed:   at Records.main(Records.java:72)
format: 12
edition: 15
violated: starts
description: jgroups-raft starts again after a power cut
app: "./records.app.ts"
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 5, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 3.6s
faults:
  - { name: power-cut-1, power-cut: [raft1, raft2, raft3], between: handlers, at: 3.1s, for: 100ms }
plan:
  - { id: o1, client: c1, at: 2.843341s, f: read }
  - { id: o2, client: c3, at: 2.894003s, f: append, value: 2 }
  - { id: o3, client: c3, at: 3.162831s, f: read }
  - { id: o4, client: c2, at: 3.242179s, f: read }
  - { id: o5, client: c3, at: 3.295724s, f: read }
