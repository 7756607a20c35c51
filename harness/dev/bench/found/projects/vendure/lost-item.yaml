description: Overlapping requests to Vendure have the effect of the same requests one at a time
app: ./vendure.app.ts
workload: { api: { users: shared, groups: 1 } }
check: [as-if-serial]
runs: 2
