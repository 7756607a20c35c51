title: lost updates under REPEATABLE READ
system: mariadb
origin: published
tier: full
setAside: false
faulty: { version: "10.11" }
corrected: { version: "10.11", env: { OPTIONS: --innodb-snapshot-isolation=ON } }
general:
  extends: mariadb.yaml
symptom: 'lost-update|G-single|internal'
story: ['append']
