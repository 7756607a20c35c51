# as-if-serial is violated: both requests POST /items/1/sales got 201; one after the other, the second gets 409
format: 2
description: requests to shop that overlap or meet a fault act as if it took them one at a time
app: "./scenarios/shop.app.ts"
nodes: { api: [api], cache: [cache] }
clients: { names: [c1, c2], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  api: { openapi: "./openapi.yaml" }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [as-if-serial, no-server-errors, matches-schema, idempotent]
expect: valid
seed: 1
heal: 74.001ms
faults: []
plan:
  - { id: o1, client: c1, at: 10ms, f: POST /items, url: "/items", body: { stock: 1 } }
  - { id: o4, client: c1, at: 10ms, f: "POST /items/{id}/sales", url: "/items/{{o1.id}}/sales", group: 2 }
  - { id: o5, client: c2, at: 10ms, f: "POST /items/{id}/sales", url: "/items/{{o1.id}}/sales", group: 2 }
