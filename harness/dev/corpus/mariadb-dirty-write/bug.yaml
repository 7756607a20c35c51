# The likely cause is `fil_space_t::flush_low`, which clears its flag for unsynced writes after the sync. It was not confirmed on a real disk.
title: a dirty write after a power cut has lost a page that was written during a sync
system: mariadb
origin: discovered
notShown: its counterexample no longer fails. Power cuts still lose pages that were written during a sync, but in a short search the server then failed an assertion or could not start, and made no dirty write
tier: full
setAside: false
faulty: { version: "10.11", env: { OPTIONS: --innodb-snapshot-isolation=ON } }
general:
  extends: mariadb.yaml
symptom: '\bG0:'
story: ['loses power']
