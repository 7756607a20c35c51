# liveness is violated: c1 (asking: append 198000001), c2 (asking: append 198000002), c3 (asking: append 198000003) were not answered within 1m after everything had healed at 116.659242s, except with errors; the last error was: error 0 of nats2: nats: no response from stream
format: 12
edition: 15
violated: liveness
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:75d4fd1fad57b7ee"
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
seed: 1
ending: requests-first
watch: long
heal: 111.15s
faults:
  - { name: terminate-1, terminate: nats1, grace: 10s, at: 9.15s, for: 100ms }
  - { name: kill-1, kill: nats2, between: handlers, at: 11.15s, for: 10ms }
  - { name: kill-2, kill: nats3, between: handlers, at: 11.15s, for: 85s }
  - { name: bit-rot-1, bit-rot: nats1, record: "_meta_/snapshots/snap", how: flip, restart: true, at: 26.15s }
  - { name: pause-1, pause: nats2, at: 28.15s, for: 10s }
plan:
  - { id: o1, client: c2, at: 1.867758s, f: append, value: 1 }
  - { id: o2, client: c3, at: 2.848995s, f: read }
  - { id: o3, client: c1, at: 6.773482s, f: append, value: 3 }
  - { id: o4, client: c3, at: 9.072629s, f: append, value: 4 }
  - { id: o5, client: c3, at: 11.447065s, f: append, value: 5 }
  - { id: o6, client: c1, at: 16.969367s, f: read }
  - { id: o7, client: c2, at: 20.814627s, f: append, value: 7 }
  - { id: o8, client: c1, at: 30.730261s, f: read }
  - { id: o9, client: c3, at: 32.714497s, f: read }
  - { id: o10, client: c3, at: 39.26565s, f: read }
  - { id: o11, client: c1, at: 44.314254s, f: append, value: 11 }
  - { id: o12, client: c1, at: 55.021022s, f: read }
  - { id: o13, client: c2, at: 65.995078s, f: append, value: 13 }
  - { id: o14, client: c2, at: 74.79574s, f: read }
  - { id: o15, client: c1, at: 78.39756s, f: read }
  - { id: o16, client: c2, at: 90.690055s, f: read }
  - { id: o17, client: c3, at: 91.66923s, f: read }
  - { id: o18, client: c3, at: 104.164425s, f: append, value: 18 }
  - { id: o19, client: c3, at: 108.74414s, f: read }
  - { id: o20, client: c3, at: 109.294298s, f: read }
