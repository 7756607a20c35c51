description: a node misses a delete and stays away for longer than the grace period; if the others have purged the tombstone, the value comes back
protocol: cassandra
nodes: 3
clients: { count: 4, timeout: 200ms }
workload:
  cells: { operations: 100, within: 6s, keys: 16 }
network: lan
faults:
  - { name: away, crash: n3, at: 500ms..1s, for: 4s }
settle: 4s
check: [no resurrection]
runs: 30
cases:
  collected-too-early:
    options: { only-purge-repaired-tombstones: false }
    expect: { violation: no resurrection, within: 30 runs }
  grace-longer-than-the-outage: { options: { only-purge-repaired-tombstones: false, gc-grace: 10s } }
  only-after-repair: { expect: valid }
