# The pinned digests of executables hold for particular versions of Debian's packages, and their tests skip with any other.
name: digests
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  digests:
    runs-on: ubuntu-24.04
    container: { image: "node:26-bookworm-slim", options: --privileged --init }
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - name: Install the pinned versions from snapshot.debian.org
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bubblewrap bzip2 ca-certificates devscripts gcc jq libjson-perl
          fetch() {
            version=$1
            shift
            for name; do debsnap --binary --architecture amd64 --force --destdir /tmp/pinned "$name" "$version"; done
          }
          fetch 2.36-9+deb12u14 libc6 libc6-dev libc-bin libc-dev-bin
          fetch 3.0.19-1~deb12u2 libssl3
          fetch 5.3.0-1 libjemalloc2
          fetch 5:7.0.15-1~deb12u10 redis-server redis-tools
          fetch 1:1.35.0-4+deb12u1+b1 busybox-static
          fetch 2.38.1-5+deb12u3 util-linux
          apt-get install -y -qq --no-install-recommends --allow-downgrades /tmp/pinned/*.deb
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - run: |
          micromamba create -y -q -p /tmp/compose -c conda-forge docker-compose
          echo /tmp/compose/bin >> "$GITHUB_PATH"
      - run: npm ci
      - run: >-
          npx vitest run --reporter default --reporter json --outputFile reports/digests.json
          harness/hosts/apps/executables/digests.slow.test.ts harness/hosts/executables/stub/compile.slow.test.ts
      - name: Require that no test was skipped
        run: jq -e '.numPassedTests == .numTotalTests' reports/digests.json
