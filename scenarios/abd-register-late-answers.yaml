description: a restarted server must not mistake answers to an old request for answers to a new one
protocol: abd-register
nodes: 3
clients: { count: 6, timeout: 400ms }
workload:
  register: { operations: 240, within: 4s, mix: { read: 1, write: 1 } }
network:
  latency: 1ms..120ms
faults:
  - { crash: any, every: 50ms..120ms, for: 10ms..50ms }
settle: 4s
check: [linearizable, invariants]
reach: [answer to an earlier incarnation]
runs: 150
