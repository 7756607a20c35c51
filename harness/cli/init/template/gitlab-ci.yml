default:
  image: node:26
  before_script:
    - npm ci --cache .npm --prefer-offline
  cache: &packages
    key: { files: [package-lock.json] }
    paths: [.npm/]

test:
  stage: test
  script:
    - npm run types
    # The scenarios run in the jobs below.
    - npm test -- --exclude "scenarios/**" --passWithNoTests

# Runs every scenario once: each of two machines takes half of the seeds, and `gate` merges the results into one report and one verdict.
scenarios:
  stage: test
  parallel: 2
  script:
    # Failures do not end this job: `gate` judges them.
    - npx seedquake run --shard auto --shrink none --out "part-$CI_NODE_INDEX" || true
  artifacts:
    when: always
    paths: [part-*]

gate:
  stage: deploy
  needs: [scenarios]
  cache:
    - *packages
    # The last results, for `seedquake run --last-failed` and `--seed next`.
    - key: seedquake
      paths: [reports/summary.json, reports/ledger.jsonl]
      when: always
  script:
    - npx seedquake merge part-* --reporter console gitlab:gl-code-quality.json gitlab-junit:gl-junit.xml
  artifacts:
    when: always
    paths: [reports]
    reports:
      junit: gl-junit.xml
      codequality: gl-code-quality.json
