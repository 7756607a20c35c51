description: a single server loses acknowledged writes only when its disk loses synced data
protocol: primary-backup
nodes: 1
clients: 3
workload:
  key-value: { operations: 60, within: 6s, keys: 2, mix: { read: 3, write: 2, cas: 1 } }
network: lan
faults:
  - { name: falls, crash: any, every: 300ms..1s, for: 5ms..100ms }
settle: 2s
check: [linearizable]
runs: 60
cases:
  remembers: { expect: valid }
  from-a-backup:
    faults: [{ name: falls, old-disk: any, every: 300ms..1s, for: 5ms..100ms, beyond: true }]
    expect: { violation: linearizable, within: 50 runs }
  syncs-that-lie:
    faults:
      - { lost-sync: any, beyond: true }
      - { name: falls, crash: any, every: 300ms..1s, for: 5ms..100ms }
    expect: { violation: linearizable, within: 50 runs }
