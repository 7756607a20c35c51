# as-if-serial is violated: check then update: both requests POST /items/1/sales got 201; one after the other, the second gets 409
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
  - { id: o1, client: c1, at: 0s, f: POST /items, url: "/items", body: { stock: 1 } }
  - { id: o2, client: c1, at: 0s, f: "POST /items/{id}/sales", url: "/items/{{o1.id}}/sales", group: 1, preempt: [{ after: 1 }] }
  - { id: o3, client: c2, at: 0s, f: "POST /items/{id}/sales", url: "/items/{{o1.id}}/sales", group: 1, server: 1, preempt: [] }
