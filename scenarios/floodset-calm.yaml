description: without faults, five servers decide within three rounds
protocol: floodset
nodes: 5
clients: 5
workload:
  propose: { operations: 50, decisions: 10, within: 4s, values: unique, spread: 5ms }
network: lan
settle: 2s
check: [linearizable, invariants]
reach: [several inputs met]
require: { answered: 99% }
limits: { latency.p99: 100ms }        # three rounds, plus the client's round trip
runs: 100
