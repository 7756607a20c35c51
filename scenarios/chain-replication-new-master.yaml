description: the master fails while the tail cannot reach it; the next master must wait for a lease that it did not give
protocol: chain-replication
options: { lease: 2s, reads: tail }
clients: 5
workload:
  register: { operations: 80, within: 4s }
network: lan
faults:
  - { name: silent-tail, partition: server3 -> master, at: 1500ms, for: 2500ms }
  - { name: fail-over, crash: leader, at: 1500ms, for: 2s }
settle: 6s
check: [linearizable]
runs: 20
cases:
  at-once: { mutant: forgets-old-leases, expect: { violation: linearizable, within: 20 runs } }
  after-the-lease: { expect: valid }
