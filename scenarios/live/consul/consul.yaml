description: Consul's consistent reads are linearizable under kills and pauses, and those of its stale mode are not
app: ./consul.app.ts
workload: { register: { operations: 100, within: 7s, mix: { read: 3, write: 1 } } }
faults:
  - { pause: leader, at: 500ms, for: 2500ms }
  - { kill: any, at: 4s, for: 1s }
settle: 25s
runs: 1
cases:
  consistent: {}
  stale: { env: { READS: stale }, runs: 3, expect: { violation: linearizable, within: 3 runs } }
