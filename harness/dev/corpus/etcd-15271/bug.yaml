# The client library of this release also repeats one change, when it reconnects after a progress notification.
title: a watch goes back in time after a snapshot
system: etcd
origin: published
tier: full
setAside: false
faulty: { version: "3.5.6" }
general:
  extends: etcd.yaml
  app: ./small-segments.app.ts
  workload: { watch: { operations: 300, within: 5s } }
symptom: '(duplicated|reordered|before-start): The watch ((?!progress).)*? (after|although)'
evidence: 'applies-snapshot'
story: ['applies-snapshot']
