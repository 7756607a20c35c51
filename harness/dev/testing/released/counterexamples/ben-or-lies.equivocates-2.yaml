# agreement is violated: n2 has decided 0 for d8, and n5 1.
format: 1
description: "a single server that says two things makes five servers decide two things, since the protocol's n/2 is that of processes which stop"
protocol: ben-or
options: { repeat: 50ms }
nodes: [n1, n2, n3, n4, n5]
clients: { names: [c5], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 60, within: 4s, decisions: 12, values: binary, spread: 30ms }
network: { latency: 1ms..20ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [agreement]
expect: { violation: agreement }
seed: 26000080
heal: 610.655ms
faults:
  - { name: liar, equivocate: n5, to: n2, field: value, beyond: true, at: 0s }
plan:
  - { id: o6, client: c5, at: 582.159ms, f: propose, key: d8, value: 1 }
