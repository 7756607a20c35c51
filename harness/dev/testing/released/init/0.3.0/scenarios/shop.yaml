# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: requests to shop that overlap or meet a fault act as if it took them one at a time
app: ./shop.app.ts
clients: 3
workload: { api: { openapi: ../openapi.yaml } }
check: [as-if-serial, responses]
runs: 50
cases:
  races: {}
  two-nodes: { nodes: { api: 2 } }
  kills: { faults: [{ kill: api, every: 300ms..1s, back-after: 50ms..200ms }] }
  broken-connections: { faults: [{ disconnect: api <-> cache, every: 100ms..600ms }] }
  start-during-outage: { faults: [{ kill: api, at: 290ms, back-after: 50ms..700ms }, { terminate: cache, at: 300ms, back-after: 500ms..1500ms }] }
  fail-over: { faults: [{ fail-over: cache, old-primary: read-only }] }

# Written by `seedquake init`, which replaces this file only while it is unchanged (8771d697).
