# agreement is violated: n2 has decided 2 for d9, and n1 1.
format: 1
description: "a message that comes after the last round might as well be lost, but its sender has not crashed and counts on it, so lateness breaks agreement without a single crash"
protocol: floodset
options: { f: 2, round: 20ms }
nodes: [n1, n2]
clients: { names: [c1, c2], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 20, within: 3s, decisions: 10, values: unique, spread: 3ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, agreement]
expect: { violation: agreement }
seed: 1
heal: 1.271001s
faults:
  - { name: late, slow-link: n1, direction: out, clients: keep, extra: 103.528ms, at: 0s }
plan:
  - { id: o1, client: c1, at: 1.208s, f: propose, key: d9, value: 1 }
  - { id: o2, client: c2, at: 1.208s, f: propose, key: d9, value: 2 }
