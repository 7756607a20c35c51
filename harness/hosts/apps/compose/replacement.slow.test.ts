/** How the containers of a compose file are stopped, replaced and checked. The service "a" observes the others. */

import { expect, it } from "vitest";
import { composeProject, report, script } from "../containers/testing/compose-project.ts";

const { describe, seedquake, write } = composeProject();

/** It responds with the words that this command prints. */
const serve = (command: string): string => `nc -ll -p 80 -e sh -c '${command}' & wait`;

it("recreates a container with its volumes, its bind mounts and a fixed address", async () => {
  write("bound/n", "host");
  const lines = `trap exit TERM; for f in /own /data/n /bound/n; do echo x >> $f; done
    ${serve("cat /own /data/n /bound/n | wc -l; cat /own; hostname -i")}`;
  const b = script(lines, { volumes: ["data:/data", "./bound:/bound"], networks: { default: { ipv4_address: "172.20.0.9" } } });
  const c = script(`trap exit TERM; ${serve("hostname -i")}`);
  const a = script(`sleep 1; old=$(nc c 80); first=$(nc b 80); sleep 9; new=$(nc c 80)
    test $new != $old; if timeout 1 nc $old 80; then exit 1; fi; ${report("$first, $(nc b 80)")}`);
  const networks = { default: { ipam: { config: [{ subnet: "172.20.0.0/24" }] } } };
  describe(
    { services: { a, b, c }, volumes: { data: {} }, networks },
    { faults: [{ recreate: ["b", "c"], at: "3s", for: "1s" }] },
  );
  expect((await seedquake()).said).toContain('"4 x 172.20.0.9, 6 x 172.20.0.9"');
});

it("runs pre_stop before the signal, and kills after stop_grace_period, which begins then", async () => {
  const lines = `trap 'echo signal >> /log; for i in 1 2 3 4 5; do sleep 1; echo $i >> /log; done' TERM; ${serve("cat /log")}`;
  const b = script(lines, { pre_stop: [{ command: ["sh", "-c", "sleep 2; echo hook >> /log"] }], stop_grace_period: "3500ms" });
  const a = script(`sleep 20; ${report("$(nc b 80)")}`);
  describe({ services: { a, b } }, { faults: [{ terminate: "b", at: "3s", for: "1s" }] });
  expect((await seedquake()).said).toContain('"hook signal 1 2 3"');
});

it("runs a health check after a restart, until it succeeds", async () => {
  const test = "if [ $$(cat /starts) = xx ]; then echo check >> /checks; [ $$(wc -l < /checks) -ge 3 ]; fi";
  const b = script(`printf x >> /starts; ${serve("head -3 /checks")}`, { healthcheck: { test, interval: "1s", retries: 1 } });
  const a = script(`sleep 20; ${report("$(nc b 80)")}`);
  describe({ services: { a, b } }, { faults: [{ kill: "b", at: "3s", between: "handlers", for: "1s" }] });
  expect((await seedquake()).said).toContain('"check check check"');
});
