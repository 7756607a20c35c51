format: 1
description: a leader that has just restarted holds no lease before a majority has answered it
protocol: raft
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: true, check-quorum: true, sticky-leader: true, reads: lease, drift-bound: 10, snapshot-every: 5, membership: joint }
nodes: [n1, n2, n3, n4]
clients: { names: [c1, c4], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 80, within: 10s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }, loss: 0%, duplicate: 0% }
settle: 6s
check: [linearizable, invariants, leases are promised]
expect: valid
seed: 2285
heal: 3.943341s
faults:
  - { name: order.1, bias: n4 -> n1, toward: late, at: 0s, for: 4s }
  - { name: hands-over.1, operate: leader, order: transfer-leadership, at: 1.155205s }
  - { name: goes.1, operate: leader, order: remove-server, at: 1.7s }
  - { name: mid-write.4, crash: n3, cut: { handler: message AppendEntries, after: 1 }, at: 2s, for: 120ms }
  - { name: crash-1.2, crash: n1, between: handlers, at: 2.007s, for: 751ms }
  - { name: mid-write.5, crash: n3, cut: { handler: message AppendEntries, after: 3 }, at: 2.6s, for: 100ms }
  - { name: lonely-leader.1, partition: leader, direction: out, at: 2.8s, for: 226ms }
  - { name: mid-write.7, crash: n4, between: handlers, at: 3.7s, for: 1ms }
  - { name: hands-over.3, operate: leader, order: transfer-leadership, at: 3.912s }
  - { name: goes.2, operate: leader, order: remove-server, at: 3.935s }
plan:
  - { id: o6, client: c4, at: 1.5s, f: write, key: x, value: 6 }
  - { id: o7, client: c1, at: 1.52s, f: write, key: x, value: 7 }
  - { id: o10, client: c4, at: 2.393675s, f: write, key: x, value: 10 }
  - { id: o12, client: c1, at: 2.6s, f: write, key: x, value: 12 }
  - { id: o14, client: c1, at: 3.936s, f: read, key: x }
