description: a write has reached one replica of three; R + W > N alone lets one read see it and the next miss it, so a read must wait for its repair
protocol: cassandra
nodes: 3
clients: 8
workload:
  cells: { operations: 200, within: 1s, keys: 1 }
network: { latency: { heavy-tail: { min: 1ms, median: 3ms, max: 300ms } } }
faults:
  - { name: lossy, loss: all, clients: keep, share: 40% }
check: [linearizable]
runs: 60
cases:
  in-the-background: { mutant: repairs-in-the-background, expect: { violation: linearizable, within: 60 runs } }
  blocking: { expect: valid, reach: [read repair] }
