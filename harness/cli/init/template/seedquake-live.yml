# Runs every scenario on real processes.
name: seedquake
on: [push, pull_request]
jobs:
  scenarios:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      # Real processes run in a sandbox of bubblewrap, and Ubuntu restricts its namespaces by default.
      - run: sudo apt-get update && sudo apt-get install -y bubblewrap
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # seedquake starts its own database servers from these programs.
{servers}
      - run: npx seedquake run --live --reporter console github
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: reports, path: reports }
