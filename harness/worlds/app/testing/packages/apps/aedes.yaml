description: an MQTT client sends a message again after a reconnect, and only QoS 2 counts it once
app: ./aedes-qos2.app.js
clients: 2
workload: { counter: { operations: 25, within: 1500ms } }
faults: [{ disconnect: broker, every: 20ms..100ms }]
runs: 10
cases:
  exactly-once: {}
  at-least-once: { app: ./aedes-qos1.app.js, expect: { violation: linearizable, within: 10 runs } }
