# agreement is violated: n1 has decided 1000001 for d3, and n1 1.
format: 1
description: "what five servers have decided must survive that each of them is restarted, one after the other"
protocol: floodset
mutant: decision-in-memory
options: { f: 2, round: 20ms }
nodes: [n1]
clients: { names: [c1], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 50, within: 1s, decisions: 10, values: unique, spread: 5ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable, agreement]
expect: { violation: agreement }
seed: 1
heal: 2s
faults:
  - { name: crash-1, crash: n1, at: 1.1s, for: 1ms }
plan:
  - { id: o49, client: c1, at: 1s, f: propose, key: d3, value: 1 }
