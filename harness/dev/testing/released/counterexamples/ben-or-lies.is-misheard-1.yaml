# agreement is violated: n3 has decided 1 for d4, and n1 0.
format: 1
description: "a single server that says two things makes five servers decide two things, since the protocol's n/2 is that of processes which stop"
protocol: ben-or
options: { repeat: 50ms }
nodes: [n1, n3]
clients: { names: [c1], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 60, within: 4s, decisions: 12, values: binary, spread: 30ms }
network: { latency: 1ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [agreement]
expect: { violation: agreement }
seed: 35000106
heal: 926.001ms
faults:
  - { name: noise, corrupt: n3, share: 56.2927%, field: value, beyond: true, at: 0s }
plan:
  - { id: o8, client: c1, at: 922ms, f: propose, key: d4, value: 1 }
