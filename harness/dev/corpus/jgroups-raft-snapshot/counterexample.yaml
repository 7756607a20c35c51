# starts is violated: raft2 does not serve again: 2m after the faults have ended, it still does not listen on port 7000, as it does without faults; its process listens on 7800, and last printed:   at Records.main(Records.java:72)
format: 12
edition: 15
violated: starts
found-in: { file: xj.yaml }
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
allow: [slow-recovery]
expect: valid
seed: 4
ending: quiet-first
watch: short
heal: 3.58s
faults:
  - { name: kill-1, kill: raft2, between: handlers, before: { step: "raft: write state_snapshot.raft after create state_snapshot.raft", nth: 1 }, for: 100ms }
plan:
  - { id: o1, client: c2, at: 2.59751s, f: append, value: 1 }
  - { id: o2, client: c1, at: 2.653109s, f: append, value: 2 }
  - { id: o3, client: c3, at: 2.657825s, f: append, value: 3 }
  - { id: o4, client: c1, at: 2.665144s, f: read }
  - { id: o5, client: c3, at: 2.706298s, f: read }
  - { id: o6, client: c1, at: 2.732143s, f: append, value: 6 }
  - { id: o7, client: c2, at: 2.734031s, f: append, value: 7 }
  - { id: o8, client: c1, at: 2.755752s, f: append, value: 8 }
  - { id: o9, client: c1, at: 2.76435s, f: read }
  - { id: o10, client: c3, at: 2.767697s, f: read }
  - { id: o11, client: c3, at: 2.780515s, f: append, value: 11 }
  - { id: o12, client: c2, at: 2.78683s, f: read }
  - { id: o13, client: c2, at: 2.788326s, f: append, value: 13 }
  - { id: o14, client: c1, at: 2.794531s, f: append, value: 14 }
  - { id: o15, client: c2, at: 2.79977s, f: append, value: 15 }
  - { id: o16, client: c1, at: 2.806573s, f: append, value: 16 }
  - { id: o17, client: c3, at: 2.835676s, f: append, value: 17 }
  - { id: o18, client: c3, at: 2.848812s, f: append, value: 18 }
  - { id: o19, client: c1, at: 2.851254s, f: read }
  - { id: o20, client: c3, at: 2.871697s, f: append, value: 20 }
  - { id: o21, client: c2, at: 2.903289s, f: append, value: 21 }
  - { id: o22, client: c3, at: 2.905527s, f: append, value: 22 }
  - { id: o23, client: c1, at: 2.935202s, f: append, value: 23 }
  - { id: o24, client: c3, at: 2.955771s, f: read }
  - { id: o25, client: c1, at: 3.006745s, f: read }
  - { id: o26, client: c1, at: 3.024196s, f: read }
  - { id: o27, client: c2, at: 3.058902s, f: append, value: 27 }
  - { id: o28, client: c1, at: 3.115784s, f: read }
  - { id: o29, client: c3, at: 3.122906s, f: read }
  - { id: o30, client: c3, at: 3.151826s, f: read }
  - { id: o31, client: c2, at: 3.158232s, f: append, value: 31 }
  - { id: o32, client: c2, at: 3.161853s, f: append, value: 32 }
  - { id: o33, client: c2, at: 3.165637s, f: read }
  - { id: o34, client: c3, at: 3.176029s, f: append, value: 34 }
  - { id: o35, client: c3, at: 3.176847s, f: read }
  - { id: o36, client: c1, at: 3.183408s, f: append, value: 36 }
  - { id: o37, client: c1, at: 3.183805s, f: read }
  - { id: o38, client: c1, at: 3.224832s, f: read }
  - { id: o39, client: c3, at: 3.229069s, f: append, value: 39 }
  - { id: o40, client: c2, at: 3.239642s, f: read }
  - { id: o41, client: c1, at: 3.258016s, f: append, value: 41 }
  - { id: o42, client: c2, at: 3.309906s, f: append, value: 42 }
  - { id: o43, client: c2, at: 3.318597s, f: read }
  - { id: o44, client: c3, at: 3.331531s, f: append, value: 44 }
  - { id: o45, client: c3, at: 3.361906s, f: append, value: 45 }
  - { id: o46, client: c2, at: 3.391795s, f: read }
  - { id: o47, client: c3, at: 3.405776s, f: append, value: 47 }
  - { id: o48, client: c3, at: 3.408509s, f: read }
  - { id: o49, client: c1, at: 3.4262s, f: read }
  - { id: o50, client: c1, at: 3.429231s, f: append, value: 50 }
  - { id: o51, client: c2, at: 3.432425s, f: read }
  - { id: o52, client: c3, at: 3.443142s, f: read }
  - { id: o53, client: c3, at: 3.454309s, f: read }
  - { id: o54, client: c3, at: 3.46403s, f: append, value: 54 }
  - { id: o55, client: c3, at: 3.476649s, f: append, value: 55 }
  - { id: o56, client: c1, at: 3.50243s, f: read }
  - { id: o57, client: c1, at: 3.518344s, f: read }
  - { id: o58, client: c3, at: 3.521147s, f: read }
  - { id: o59, client: c1, at: 3.563217s, f: append, value: 59 }
  - { id: o60, client: c3, at: 3.576018s, f: append, value: 60 }
