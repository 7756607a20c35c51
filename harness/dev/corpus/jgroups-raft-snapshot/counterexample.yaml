# starts is violated: raft2 does not serve again: 2m after the faults have ended, it still does not listen on port 7000, as it does without faults; its process listens on 7800, and last printed:   at Records.main(Records.java:72)
format: 12
edition: 15
violated: starts
description: jgroups-raft starts again after a kill
app: "./records.app.ts"
env: { MAX_LOG_SIZE: "40" }
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 60, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
boot-seed: 2
ending: requests-first
watch: long
heal: 3.6s
faults:
  - { name: kill-1, kill: raft2, between: handlers, before: { step: "raft: write state_snapshot.raft after create state_snapshot.raft", nth: 1 }, for: 100ms }
plan:
  - { id: o1, client: c3, at: 2.61236s, f: append, value: 1 }
  - { id: o2, client: c1, at: 2.703164s, f: read }
  - { id: o3, client: c3, at: 2.703515s, f: read }
  - { id: o4, client: c3, at: 2.713759s, f: read }
  - { id: o5, client: c1, at: 2.733366s, f: read }
  - { id: o6, client: c2, at: 2.737185s, f: read }
  - { id: o7, client: c3, at: 2.743863s, f: read }
  - { id: o8, client: c1, at: 2.764211s, f: append, value: 8 }
  - { id: o9, client: c3, at: 2.766484s, f: read }
  - { id: o10, client: c2, at: 2.785199s, f: read }
  - { id: o11, client: c1, at: 2.804341s, f: read }
  - { id: o12, client: c1, at: 2.843341s, f: read }
  - { id: o13, client: c2, at: 2.857623s, f: read }
  - { id: o14, client: c1, at: 2.876375s, f: read }
  - { id: o15, client: c3, at: 2.894003s, f: append, value: 15 }
  - { id: o16, client: c2, at: 2.935077s, f: append, value: 16 }
  - { id: o17, client: c3, at: 2.953452s, f: read }
  - { id: o18, client: c3, at: 2.968107s, f: read }
  - { id: o19, client: c2, at: 3.03181s, f: read }
  - { id: o20, client: c3, at: 3.038369s, f: read }
  - { id: o21, client: c1, at: 3.068128s, f: read }
  - { id: o22, client: c3, at: 3.071607s, f: read }
  - { id: o23, client: c3, at: 3.075937s, f: read }
  - { id: o24, client: c2, at: 3.087927s, f: append, value: 24 }
  - { id: o25, client: c1, at: 3.107192s, f: read }
  - { id: o26, client: c3, at: 3.115216s, f: read }
  - { id: o27, client: c1, at: 3.129923s, f: append, value: 27 }
  - { id: o28, client: c2, at: 3.130836s, f: read }
  - { id: o29, client: c2, at: 3.138222s, f: read }
  - { id: o30, client: c3, at: 3.162831s, f: read }
  - { id: o31, client: c1, at: 3.180123s, f: read }
  - { id: o32, client: c3, at: 3.191962s, f: read }
  - { id: o33, client: c2, at: 3.20082s, f: read }
  - { id: o34, client: c2, at: 3.211409s, f: read }
  - { id: o35, client: c1, at: 3.215172s, f: append, value: 35 }
  - { id: o36, client: c2, at: 3.217767s, f: append, value: 36 }
  - { id: o37, client: c1, at: 3.222496s, f: append, value: 37 }
  - { id: o38, client: c2, at: 3.242179s, f: read }
  - { id: o39, client: c2, at: 3.261338s, f: append, value: 39 }
  - { id: o40, client: c2, at: 3.269502s, f: append, value: 40 }
  - { id: o41, client: c2, at: 3.28836s, f: append, value: 41 }
  - { id: o42, client: c3, at: 3.295724s, f: read }
  - { id: o43, client: c2, at: 3.314815s, f: append, value: 43 }
  - { id: o44, client: c3, at: 3.321854s, f: append, value: 44 }
  - { id: o45, client: c3, at: 3.341674s, f: append, value: 45 }
  - { id: o46, client: c3, at: 3.390766s, f: append, value: 46 }
  - { id: o47, client: c2, at: 3.394419s, f: append, value: 47 }
  - { id: o48, client: c1, at: 3.419243s, f: read }
  - { id: o49, client: c2, at: 3.441635s, f: append, value: 49 }
  - { id: o50, client: c3, at: 3.461695s, f: append, value: 50 }
  - { id: o51, client: c3, at: 3.464178s, f: append, value: 51 }
  - { id: o52, client: c1, at: 3.469552s, f: read }
  - { id: o53, client: c2, at: 3.483595s, f: read }
  - { id: o54, client: c1, at: 3.4899s, f: read }
  - { id: o55, client: c3, at: 3.496861s, f: append, value: 55 }
  - { id: o56, client: c3, at: 3.505061s, f: append, value: 56 }
  - { id: o57, client: c3, at: 3.521641s, f: append, value: 57 }
  - { id: o58, client: c1, at: 3.522293s, f: read }
  - { id: o59, client: c1, at: 3.569289s, f: append, value: 59 }
  - { id: o60, client: c1, at: 3.577775s, f: read }
