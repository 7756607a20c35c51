# agreement is violated: n2 has decided 11 for d11, and n1 31.
format: 1
description: "a server whose clock runs too fast ends its round before the others have been heard, as nothing but the clock tells it that all have spoken"
protocol: floodset
options: { f: 0, round: 12ms }
nodes: [n1, n2, n3]
clients: { names: [c1, c2, c3], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 60, within: 3s, decisions: 20, values: unique, spread: 5ms }
network: { latency: 4.5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, agreement]
expect: { violation: agreement }
seed: 3
heal: 1.102042s
faults:
  - { name: fast, clock-drift: n1, by: 50%, at: 0s }
plan:
  - { id: o22, client: c2, at: 1.084181s, f: propose, key: d11, value: 31 }
  - { id: o23, client: c3, at: 1.085541s, f: propose, key: d11, value: 51 }
  - { id: o24, client: c1, at: 1.088549s, f: propose, key: d11, value: 11 }
