description: bugs that we once had; none comes back, and none goes stale
suite:
  defaults: { around: 50 runs, stale: fail, expect: valid }
  regressions:
    - { file: regressions/votes.wrong-1.yaml, seed: 1, was: election safety at seed 1 of votes.wrong, expect: as-written }
