/** What each benchmark measures. Its program is `<name>/main.ts` in this folder. */
export const benchmarks: Readonly<Record<string, string>> = {
  "first-result": "the first commands on compose files and charts with Redis and PostgreSQL, compared with another build",
  failover: "the time until writes resume after a pause of the primary, compared with real processes",
  containers: "the table of disruptions for Sentinel and etcd, compared with a real Docker engine",
  cpython: "how many of CPython's tests of system calls pass in the simulation",
  api: "the races that are found in twelve small back ends, and false violations in correct ones",
  simulation: "the simulator's events and runs per second",
  peers: "the simulator's speed, compared with turmoil, madsim and Stateright",
  check: "the time to check histories of up to a million operations",
  stories: "how many stories of mutants show the faulty step",
  invariants: "how many mutants the suggested invariants find",
  baseline: "whether a known bug hides a second one, or causes false alarms",
  regressions: "how many saved regressions still fail after edits that leave their bugs",
  forecast: "how well the forecast predicts that more seeds will find a bug",
  "start-up": "the duration of short commands, compared with an empty Node.js process",
  commands: "the duration of the commands in an edit-and-run loop",
  workers: "the speed-up from a second worker",
};
