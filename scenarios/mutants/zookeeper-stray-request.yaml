description: clients give up on a slow server and ask another one, while their request is still on its way to the leader
protocol: zookeeper
mutant: takes-stray-requests
options: { session-timeout: 1200ms, sync-limit: 1200ms } # clients wait for a third of the session time-out
nodes: { server: 5, resource: 0 }
clients: 4
workload:
  znodes: { operations: 80, within: 8s, znodes: 1, mix: { swap: 6, use: 2, read: 1 } }
network: lan
faults:
  - { name: slow, hold: server, direction: out, clients: keep, every: 700ms..1500ms, for: 400ms..800ms }
settle: 8s
check: [linearizable, invariants]
expect: { violation: any, within: 100 runs }
runs: 100
