description: a new watch of etcd 3.7.4 gets a progress notification that was meant for the one before it
app: ./etcd.app.ts
nodes: 1
clients: 2
workload: { watch: { operations: 2000, within: 1s, mix: { put: 1, watch: 1, poll: 8 } } }
expect: { violation: watches, within: 20 runs }
