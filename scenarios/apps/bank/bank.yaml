description: transfers at the same time lose no money, if each locks the rows that it reads
app: ./bank.app.ts
clients: 3
workload: { bank: { transfers: 12, reads: 4, within: 200ms } }
runs: 10
cases:
  for-update: { env: { LOCK: "yes" } }
  lost-update: { expect: { violation: linearizable, within: 10 runs } }
