description: a read-modify-write race in a Fastify server, without any fault
app: ./fastify.app.js
clients: 3
workload: { counter: { operations: 40, within: 500ms } }
runs: 50
expect: { violation: linearizable, within: 50 runs }
