# as-if-serial is violated: repeated side effect: POST /items {stock: 1} got 201, and after the faults redis items has value 2; without faults, it has 1
format: 3
description: requests to shop that overlap or meet a fault act as if it took them one at a time
app: "./scenarios/shop.app.ts"
nodes: { api: [api], cache: [cache] }
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  api: { openapi: "./openapi.yaml" }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [as-if-serial, responses, no-server-errors, matches-schema, idempotent]
expect: valid
seed: 1
heal: 0s
faults: []
plan:
  - { id: o1, client: c1, at: 0s, f: POST /items, url: "/items", body: { stock: 1 }, group: 1, preempt: [{ after: 1, fault: disconnect }] }
