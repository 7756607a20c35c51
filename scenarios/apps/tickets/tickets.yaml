description: no more tickets are sold than there are seats, if each sale locks its event
app: ./tickets.app.ts
clients: 3
workload: { api: { openapi: ./openapi.json } }
check: [as-if-serial]
runs: 5
cases:
  locked:
    env: { LOCK: "yes" }
    # A short search. Without `budget`, it goes on to further states and to three requests at once.
    workload: { api: { openapi: ./openapi.json, budget: 100 } }
  oversold: { expect: { violation: as-if-serial, within: 1 run } }
