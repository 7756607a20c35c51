title: a shutdown during a catch-up loses messages
system: old-nats
origin: published
notShown: by its source, this release accepts the faulty snapshot only if the aborted catch-up began during a start, which is untested
tier: full
setAside: false
faulty: { version: "2.10.25" }
general:
  extends: nats.yaml
  app: ./no-power-cuts.app.ts
symptom: '^records-kept'
story: []
