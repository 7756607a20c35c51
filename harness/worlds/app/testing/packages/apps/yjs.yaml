description: a Yjs document on the server of y-websocket
app: ./yjs.app.js
clients: 2
workload: { counter: { operations: 15, within: 2s } }
runs: 25
