description: a server that acknowledged a heartbeat and restarts must not elect another leader while the old one has its lease
protocol: multi-paxos
options: { reads: lease, election-timeout: 600ms..620ms }
nodes: 3
clients: { count: 4, try: 20ms, timeout: 80ms }
workload:
  key-value: { operations: 500, within: 3s, keys: 1, mix: { read: 5, write: 1 } }
network: { latency: 200us..1ms }
faults:
  - { name: one-hears-no-leader, partition: [[n1], [n3]], at: 800ms, for: 5s } # n2 hears both
  - { name: lonely-leader, partition: leader, with: one client, every: 700ms..1s, for: 500ms }
  - { name: restarts, crash: n2, every: 200ms..400ms, for: 2ms..5ms }
settle: 4s
check: [linearizable, invariants]
runs: 60
cases:
  right: { expect: valid, reach: [scout turned away by the loyal] }
  disloyal-after-restart:
    description: the restarted server has lost its promise and forms a majority with the server that hears no leader
    mutant: disloyal-after-restart
    expect: { violation: linearizable, within: 60 runs }
