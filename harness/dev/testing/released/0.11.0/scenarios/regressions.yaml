description: bugs that were found once and must not return
suite:
  defaults: { around: 50 runs, stale: fail, expect: valid }
  regressions:
    - { file: regressions/rejection.yaml, seed: 1, was: async at seed 1 of counterexample, around: 500 runs }
