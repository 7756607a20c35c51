description: hashicorp/raft behind lin-kv stays linearizable under all tolerated faults, and typical misuses of it do not
program: ./hashicorp
supports: [persistence]
workload: { lin-kv: { operations: 150, within: 4s, keys: 2 } }
clients: { count: 6, timeout: 300ms }
faults: [tolerated]
runs: 3
cases:
  correct: { supports: [persistence, membership] }
  no-sync: { env: { BUG: no-sync }, runs: 60, expect: { violation: any, within: 60 runs } }
  local-read: { env: { BUG: local-read }, runs: 10, expect: { violation: linearizable, within: 10 runs } }
