description: without faults no server is suspected, and every client learns which servers are alive
protocol: swim
nodes: 5
clients: 3
workload:
  members: { operations: 60, within: 5s }
network: lan
settle: 3s
check: [invariants]
require: { answered: 95% }
runs: 100
