# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: requests to shop that overlap or meet a fault act as if it took them one at a time
app: ./shop.app.ts
clients: 3
workload: { api: { openapi: ../openapi.yaml } }
check: [as-if-serial]
runs: 50
cases:
  races: {}
  kills: { faults: [{ kill: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  broken-connections: { faults: [{ disconnect: api <-> cache, every: 100ms..600ms }] }
