# starts is violated: redis3 cannot be restarted: it exited 11 times in a row, last with code 1: Unrecoverable error: corrupted cluster config file "c888a437744ded74df76255b2e25c2359040d765 10.0.0.5:6379@16379,,tls-port=0,shard-id=b5064e0543d8dd376fd622b99e5114e573d1d54c slave 28d6297349ee4abfe7c862bbabac3260fcf35a53 0 1768225601018 2 connected ".
format: 12
edition: 15
violated: starts
description: valkey-774-aimed
app: "./cluster.app.ts"
supports: [failover]
nodes: [redis1, redis2, redis3, redis4, redis5, redis6, redis7]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  requests: { operations: 80, within: 15s, cost: 5ms..50ms }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: forming
settle: 20s
check: [invariants]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 2.87975s
faults:
  - { name: tolerated-power-cut-mid-send.1, power-cut: [redis1, redis2, redis3, redis4, redis5, redis6, redis7], clients: reset, between: handlers, at: 1.429212s, for: 1.975ms }
plan: []
