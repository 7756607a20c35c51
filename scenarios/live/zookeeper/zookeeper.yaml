description: ZooKeeper's writes are linearizable under kills and pauses, and a read without sync is stale
app: ./zookeeper.app.ts
workload: { register: { operations: 80, within: 8s } }
settle: 25s
runs: 1
cases:
  writes:
    faults:
      - { kill: leader, at: 1s, for: 1s }
      - { pause: any, at: 5s, for: 2s }
  local-reads:
    env: { READS: local }
    workload: { register: { operations: 100, within: 5s, mix: { read: 6, write: 1 } } }
    faults: [{ partition: zk1, clients: keep, every: 1s, for: 700ms }]
    runs: 3
    expect: { violation: linearizable, within: 3 runs }
