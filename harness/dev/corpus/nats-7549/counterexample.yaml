# records-kept is violated: lost: c2 added 10 and was acknowledged, but c1's "read -> [2,3,6,8,13,15,16,17,18,22,23,27,30,31,34,35,36,37]" lacks it.
format: 12
edition: 15
violated: records-kept
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:150be820443c8257"
supports: [damaged-files]
env: { SYNC_INTERVAL: always }
nodes: [nats1, nats2, nats3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 60, within: 20s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 4
ending: quiet-first
watch: short
heal: 21.15s
faults:
  - { name: terminate-1, terminate: nats1, grace: 10s, at: 9.15s, for: 500ms }
  - { name: bit-rot-1, bit-rot: nats1, record: streams/records/msgs/1.blk, how: flip, at: 9.45s }
  - { name: terminate-2, terminate: nats2, grace: 10s, at: 11.466275s, for: 100ms }
  - { name: terminate-3, terminate: nats3, grace: 10s, at: 14.519229s, for: 100ms }
plan:
  - { id: o1, client: c3, at: 1.723764s, f: read }
  - { id: o2, client: c2, at: 2.631202s, f: append, value: 2 }
  - { id: o3, client: c2, at: 2.881693s, f: append, value: 3 }
  - { id: o4, client: c2, at: 2.890384s, f: read }
  - { id: o5, client: c1, at: 3.090245s, f: read }
  - { id: o6, client: c3, at: 3.229708s, f: append, value: 6 }
  - { id: o7, client: c1, at: 3.238851s, f: read }
  - { id: o8, client: c2, at: 3.733622s, f: append, value: 8 }
  - { id: o9, client: c3, at: 4.277099s, f: read }
  - { id: o10, client: c2, at: 4.370115s, f: append, value: 10 }
  - { id: o11, client: c3, at: 4.528491s, f: read }
  - { id: o12, client: c3, at: 4.693821s, f: read }
  - { id: o13, client: c1, at: 4.829482s, f: append, value: 13 }
  - { id: o14, client: c1, at: 5.99875s, f: read }
  - { id: o15, client: c2, at: 6.306164s, f: append, value: 15 }
  - { id: o16, client: c3, at: 6.800442s, f: append, value: 16 }
  - { id: o17, client: c1, at: 7.000737s, f: append, value: 17 }
  - { id: o18, client: c3, at: 7.977682s, f: append, value: 18 }
  - { id: o19, client: c1, at: 8.578348s, f: read }
  - { id: o20, client: c3, at: 9.015467s, f: read }
  - { id: o21, client: c3, at: 9.026368s, f: read }
  - { id: o22, client: c1, at: 9.757273s, f: append, value: 22 }
  - { id: o23, client: c3, at: 10.034456s, f: append, value: 23 }
  - { id: o24, client: c1, at: 10.757804s, f: read }
  - { id: o25, client: c1, at: 10.79866s, f: read }
  - { id: o26, client: c1, at: 11.072648s, f: read }
  - { id: o27, client: c2, at: 11.170522s, f: append, value: 27 }
  - { id: o28, client: c3, at: 11.338068s, f: read }
  - { id: o29, client: c2, at: 11.473679s, f: append, value: 29 }
  - { id: o30, client: c3, at: 13.419128s, f: append, value: 30 }
  - { id: o31, client: c2, at: 13.731151s, f: append, value: 31 }
  - { id: o32, client: c2, at: 13.73639s, f: read }
  - { id: o33, client: c2, at: 13.812067s, f: read }
  - { id: o34, client: c3, at: 13.903006s, f: append, value: 34 }
  - { id: o35, client: c1, at: 14.226694s, f: append, value: 35 }
  - { id: o36, client: c1, at: 14.328919s, f: append, value: 36 }
  - { id: o37, client: c3, at: 14.750013s, f: append, value: 37 }
  - { id: o38, client: c1, at: 15.423377s, f: read }
  - { id: o39, client: c1, at: 15.596167s, f: read }
  - { id: o40, client: c1, at: 16.303678s, f: append, value: 40 }
  - { id: o41, client: c3, at: 16.35452s, f: append, value: 41 }
  - { id: o42, client: c3, at: 16.405957s, f: append, value: 42 }
  - { id: o43, client: c3, at: 16.442434s, f: append, value: 43 }
  - { id: o44, client: c3, at: 17.093366s, f: read }
  - { id: o45, client: c1, at: 17.136158s, f: append, value: 45 }
  - { id: o46, client: c1, at: 17.364699s, f: append, value: 46 }
  - { id: o47, client: c1, at: 17.380085s, f: append, value: 47 }
  - { id: o48, client: c3, at: 17.475657s, f: append, value: 48 }
  - { id: o49, client: c3, at: 17.98185s, f: read }
  - { id: o50, client: c2, at: 18.361098s, f: append, value: 50 }
  - { id: o51, client: c1, at: 18.687511s, f: read }
  - { id: o52, client: c3, at: 18.932721s, f: append, value: 52 }
  - { id: o53, client: c1, at: 19.5056s, f: append, value: 53 }
  - { id: o54, client: c3, at: 19.74753s, f: read }
  - { id: o55, client: c3, at: 20.047066s, f: append, value: 55 }
  - { id: o56, client: c1, at: 20.337732s, f: read }
  - { id: o57, client: c2, at: 20.360744s, f: read }
  - { id: o58, client: c2, at: 20.962802s, f: read }
  - { id: o59, client: c2, at: 21.003318s, f: read }
  - { id: o60, client: c3, at: 21.146512s, f: append, value: 60 }
