description: an append reaches the replicas, its answer is lost, and the client tries again; the file then has the record twice, and readers must filter it
protocol: file-system
clients: 3
workload:
  records: { operations: 30, within: 3s }
network: { latency: 1ms..5ms, loss: 3% }
settle: 4s
check: [records-kept]
runs: 50
cases:
  trusting-readers: { options: { readers: trust }, expect: { violation: records-kept, within: 20 runs } }
  record-ids: { expect: valid, reach: [record appended twice] }
