description: Overlapping requests to better-auth have the effect of the same requests one at a time
app: ./better-auth.app.ts
workload: { api: {} }
check: [as-if-serial]
runs: 2
