description: bugs that were found once and must not return
suite:
  defaults: { around: 50 runs, stale: fail, expect: valid }
  regressions:
    - { file: regressions/register-loses-data.yaml, seed: 2, check: linearizable, was: linearizable at seed 2 of counterexamples/register-2, around: 500 runs }
    - { file: regressions/page-loses-data.yaml, seed: 2, check: keeps-edits, was: keeps-edits at seed 2 of counterexamples/page-2 }
    - { file: regressions/devices-loses-data.yaml, seed: 2, check: keeps-edits, was: keeps-edits at seed 2 of counterexamples/devices-2 }
