# liveness is violated: c1 (asking: read x) was not answered within 20s after everything had healed at 3.468464s
format: 6
description: every slot has an owner after a partition
app: "./moving.app.ts"
nodes: [valkey1, valkey2, valkey3]
clients: { names: [c1], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  key-value: { operations: 150, within: 3s, mix: { read: 0, write: 1, cas: 0 }, values: unique, keys: 3 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 30
heal: 3.468464s
faults:
  - { name: partition-1, partition: [[valkey2], [valkey1, valkey3]], at: 2.109315s, for: 554.977ms }
  - { name: partition-2, partition: [[valkey3], [valkey1, valkey2]], at: 3.009315s, for: 333.554ms }
plan:
  - { id: o2, client: c1, at: 2.082717s, f: write, key: "y", value: 2 }
  - { id: o3, client: c1, at: 2.141043s, f: write, key: z, value: 3 }
  - { id: o4, client: c1, at: 2.200357s, f: write, key: x, value: 4 }
  - { id: o5, client: c1, at: 2.266757s, f: write, key: x, value: 5 }
  - { id: o6, client: c1, at: 2.321668s, f: write, key: z, value: 6 }
  - { id: o7, client: c1, at: 2.388327s, f: write, key: z, value: 7 }
  - { id: o8, client: c1, at: 2.447531s, f: write, key: z, value: 8 }
  - { id: o9, client: c1, at: 2.515713s, f: write, key: z, value: 9 }
  - { id: o10, client: c1, at: 2.580358s, f: write, key: x, value: 10 }
  - { id: o11, client: c1, at: 2.645246s, f: write, key: z, value: 11 }
  - { id: o12, client: c1, at: 2.703153s, f: write, key: x, value: 12 }
  - { id: o13, client: c1, at: 2.762829s, f: write, key: z, value: 13 }
  - { id: o14, client: c1, at: 2.826711s, f: write, key: "y", value: 14 }
  - { id: o15, client: c1, at: 2.879553s, f: write, key: "y", value: 15 }
  - { id: o16, client: c1, at: 2.928989s, f: write, key: x, value: 16 }
  - { id: o20, client: c1, at: 3.186365s, f: write, key: z, value: 20 }
  - { id: o21, client: c1, at: 3.247731s, f: write, key: z, value: 21 }
  - { id: o22, client: c1, at: 3.29992s, f: write, key: x, value: 22 }
  - { id: o23, client: c1, at: 3.347625s, f: write, key: z, value: 23 }
