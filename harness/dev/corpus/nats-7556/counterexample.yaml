# liveness is violated: c1 (asking: append 174000001), c2 (asking: append 174000002), c3 (asking: append 174000003) were not answered within 1m after everything had healed at 113.398699s, except with errors; the last error was: error 0 of nats2: nats: no response from stream
format: 12
edition: 15
violated: liveness
found-in: { file: nats-7556-aimed.yaml }
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:150be820443c8257"
supports: [damaged-files]
env: { SYNC_INTERVAL: always }
nodes: [nats1, nats2, nats3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 20, within: 110s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 4
ending: quiet-first
watch: short
heal: 111.65s
faults:
  - { name: terminate-1, terminate: nats1, grace: 10s, at: 9.65s, for: 100ms }
  - { name: kill-1, kill: nats2, between: handlers, at: 11.65s, for: 10ms }
  - { name: kill-2, kill: nats3, between: handlers, at: 11.65s, for: 85s }
  - { name: bit-rot-1, bit-rot: nats1, record: "_meta_/snapshots/snap", how: flip, at: 26.65s }
  - { name: kill-3, kill: nats1, between: any, at: 26.651s, for: 10ms }
  - { name: pause-1, pause: nats2, at: 28.65s, for: 10s }
plan:
  - { id: o1, client: c2, at: 3.131301s, f: append, value: 1 }
  - { id: o2, client: c3, at: 3.729789s, f: append, value: 2 }
  - { id: o3, client: c3, at: 5.028608s, f: read }
  - { id: o4, client: c1, at: 5.329545s, f: append, value: 4 }
  - { id: o5, client: c3, at: 10.534474s, f: append, value: 5 }
  - { id: o6, client: c1, at: 11.572657s, f: read }
  - { id: o7, client: c3, at: 14.403069s, f: append, value: 7 }
  - { id: o8, client: c3, at: 17.300501s, f: append, value: 8 }
  - { id: o9, client: c2, at: 24.236422s, f: read }
  - { id: o10, client: c2, at: 24.312171s, f: read }
  - { id: o11, client: c3, at: 27.975662s, f: append, value: 11 }
  - { id: o12, client: c3, at: 29.515567s, f: read }
  - { id: o13, client: c1, at: 31.257976s, f: read }
  - { id: o14, client: c1, at: 34.829055s, f: append, value: 14 }
  - { id: o15, client: c1, at: 39.078417s, f: read }
  - { id: o16, client: c2, at: 58.861217s, f: append, value: 16 }
  - { id: o17, client: c3, at: 60.247559s, f: read }
  - { id: o18, client: c1, at: 67.864706s, f: append, value: 18 }
  - { id: o19, client: c2, at: 71.462845s, f: read }
  - { id: o20, client: c3, at: 81.646533s, f: append, value: 20 }
