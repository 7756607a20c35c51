# GitLab CI: runs the scenarios on two machines, and merges their results.
scenarios:
  parallel: 2
  script:
    - npm ci
    - npx seedquake run --shard auto --shrink none --out "part-$CI_NODE_INDEX" || true
  artifacts: { when: always, paths: [part-*] }
gate:
  stage: deploy
  needs: [scenarios]
  script:
    - npm ci
    - npx seedquake merge part-* --reporter console gitlab:gl-code-quality.json gitlab-junit:gl-junit.xml
  artifacts:
    when: always
    paths: [reports]
    reports: { junit: gl-junit.xml, codequality: gl-code-quality.json }
