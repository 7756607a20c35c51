description: clients are served in the order of their tickets, also after a restart of the server
protocol: lock-ticket
nodes: { server: 1, resource: 1 }
clients: 5
workload:
  lock: { operations: 40, within: 15s, lease: 2s, hold: 50ms..400ms, write: resource }
network: lan
faults:
  - { crash: server, every: 3s..6s, for: 50ms..500ms }
settle: 8s
check: [invariants]
require: { answered: 85% }
runs: 100
