description: servers acknowledge entries before they are on disk, and then crash
claim:
  says: a follower can acknowledge an entry that is only in memory, because a majority will not fail at once
  source: folklore; etcd issues 14143 and 14370
  only-if: no server ever crashes
  because: a server that has lost an acknowledged entry can form a majority with servers that never had it
protocol: raft
mutant: acks-before-sync
nodes: 3
clients: 3
workload:
  key-value: { operations: 60, within: 6s, keys: 1, mix: { read: 2, write: 3 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 300ms } }
settle: 4s
check: [linearizable, invariants]
cases:
  nobody-crashes: { expect: valid, runs: 100 }
  crashes:
    faults:
      - { crash: any, every: 300ms..1s, for: 5ms..300ms }
      - { partition: any, every: 1s..2s, for: 200ms..600ms }
    expect: { violation: any, within: 500 runs }
    runs: 500
