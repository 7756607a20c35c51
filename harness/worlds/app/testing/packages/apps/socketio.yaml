description: a counter over socket.io, from long polling to a WebSocket
app: ./socketio.app.js
clients: 2
workload: { counter: { operations: 20, within: 2s } }
faults: [{ disconnect: server, every: 300ms..1s }]
# A client whose connection breaks in the middle of the upgrade notices it only by its ping timeout, after 45 s.
settle: 60s
runs: 25
