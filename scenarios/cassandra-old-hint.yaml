description: a coordinator cannot reach a replica for seconds; when it can again, its hints must not bring back what was deleted and purged meanwhile
protocol: cassandra
options: { hinted-handoff: true }
nodes: 4
clients: 4
workload:
  cells: { operations: 100, within: 7s, keys: 16 }
network: lan
faults:
  - { name: one-link, partition: n1 -> n2, at: 0s, for: 6500ms }
check: [no resurrection]
runs: 30
cases:
  kept-for-ever: { mutant: hints-never-expire, expect: { violation: no resurrection, within: 30 runs } }
  expiring: { expect: valid, reach: [tombstone purged, hint delivered] }
