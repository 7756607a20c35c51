title: a shutdown during a catch-up loses messages
system: old-nats
origin: published
notShown: twelve aimed shutdowns during a catch-up lost no message. By its source, this release leaves Raft paused after an aborted catch-up, and so refuses the faulty snapshot, unless the catch-up began during a start; that was not tried
tier: full
setAside: false
faulty: { version: "2.10.25" }
general:
  extends: nats.yaml
  app: ./no-power-cuts.app.ts
symptom: '^records-kept'
story: []
