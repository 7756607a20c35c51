/** How the containers of a compose file are stopped, replaced and checked. The service "a" observes the others. */

import { expect, it } from "vitest";
import { composeProject, report, script } from "../common/testing/compose-project.ts";

const { describe, read, seedquake, textOf, write } = composeProject();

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
  const { said } = await seedquake();
  expect(said).toContain('"hook signal 1 2 3"');
  expect(said).toContain("process 1 (sh) got SIGTERM, but did not end or pass it on to nc");
});

it("runs a health check after a restart, until it succeeds", async () => {
  const test = "if [ $$(cat /starts) = xx ]; then echo check >> /checks; [ $$(wc -l < /checks) -ge 3 ]; fi";
  const b = script(`printf x >> /starts; ${serve("head -3 /checks")}`, { healthcheck: { test, interval: "1s", retries: 1 } });
  const a = script(`sleep 20; ${report("$(nc b 80)")}`);
  describe({ services: { a, b } }, { faults: [{ kill: "b", at: "3s", between: "handlers", for: "1s" }] });
  expect((await seedquake()).said).toContain('"check check check"');
});

it("warns of a hook that fails or hangs, and of a process that ignores its stop signal", async () => {
  const server = "nc -ll -p 80 -e true";
  const withHook = (...command: string[]) => script(`exec ${server}`, { init: true, pre_stop: [{ command }] });
  const services = {
    a: script("sleep 90"),
    deaf: script(`${server}; true`),
    failing: withHook("false"),
    hanging: withHook("sleep", "999"),
    orderly: withHook("true"),
  };
  describe({ services }, { faults: [{ terminate: Object.keys(services).slice(1), at: "3s", for: "1s" }] });
  const { said } = await seedquake();
  expect(said).toContain(
    "not tested: deaf had to be killed after the grace period of 10s: process 1 (sh) ignored SIGTERM, which never reached nc",
  );
  expect(said).toContain("not tested: failing ran the pre_stop hook false, which failed");
  expect(said).toContain("not tested: hanging ran the pre_stop hook, which failed");
  expect(said).not.toContain("orderly ran");
});

it("gives a new container a new host name unless one is set, and forgets the old one", async () => {
  const lines = `trap exit TERM; is $HOSTNAME $(hostname); is $(cat /etc/hostname) $HOSTNAME; grep -q $HOSTNAME /etc/hosts
    ${serve("hostname")}`;
  const a = script(`sleep 1; old=$(nc b 80); is $(nc $old 80) $old; sleep 9; new=$(nc b 80)
    is $(nc $new 80) $new; ${report("$(nc $old 80 || echo unknown) $(nc c 80)")}`);
  describe(
    { services: { a, b: script(lines, { volumes: ["/data"] }), c: script(lines, { hostname: "own" }) } },
    { supports: ["recreation"], faults: [{ recreate: ["b", "c"], at: "3s", for: "1s" }] },
  );
  const { said } = await seedquake();
  expect(said).toContain('"unknown own"');
  expect(said).not.toContain("needs a new address");
});

it("exchanges addresses only under `recreation`, also in a replay, and says that the failure needs that", async () => {
  const server = (name: string) => script(`trap exit TERM; ${serve(`echo ${name}; hostname -i`)}`, { volumes: ["/data"] });
  const a = script(`sleep 1; old=$(nc b 80 | tail -1); sleep 9; set -- $(nc $old 80)
    is $2 $old; test $1 = b || ${report("reached $1")}`);
  const compose = { services: { a, b: server("b"), c: server("c") } };
  const faults = [{ terminate: ["b", "c"], at: "3s", for: "1s" }];
  describe(compose, { faults });
  const kept = await seedquake();
  expect([kept.status, kept.said]).toEqual([0, expect.stringContaining("containers that exchange addresses")]);

  describe(compose, { faults, supports: ["recreation"] });
  const { said } = await seedquake();
  expect(said).toContain('"reached c"');
  expect(said).toContain("The failure needs a new address");
  const replayed = await seedquake(/replay \S+counterexample\.yaml/.exec(said)![0]);
  expect(replayed.said).toContain('"reached c"');
});

it("does not name a container on the host's network after its id", async () => {
  const a = script(`sleep 1; ${report("named $(hostname)")}`, { network_mode: "host", volumes: ["/data"] });
  describe({ services: { a } }, { supports: ["recreation"] });
  expect((await seedquake()).said).toContain('"named a"');
});

it("starts a dependent only after the new container, even if the faults end while the old one stops", async () => {
  const b = script(`trap 'sleep 5; exit' TERM; ${serve("hostname -i")}`);
  const c = script(`trap exit TERM; until b=$(nc b 80); do sleep 1; done; echo $b > /b; ${serve("cat /b")}`, {
    depends_on: { b: { condition: "service_started", restart: true } },
  });
  const a = script(`sleep 20; if [ $(nc c 80) = $(nc b 80) ]; then ${report("current")}; else ${report("stale")}; fi`);
  const fault = { recreate: "b", at: "3s", for: "1s" };
  describe({ services: { a, b, c } }, { faults: [fault] });
  const { said } = await seedquake();
  expect(said).toContain('"current"');
  const path = /replay (\S+counterexample\.yaml)/.exec(said)![1]!;
  const saved = read(path);
  write(path, saved.replace(/^heal: .*/m, "heal: 5s"));
  expect((await seedquake(`replay ${path} --out healed`)).said).toContain('"current"');
  expect(textOf("healed")).toContain("is stopped with its dependency b");
  // Earlier releases wrote no dependents.
  write(path, saved.replace(/, dependents: \[ ?c ?\]/, ""));
  expect((await seedquake(`replay ${path} --out earlier`)).said).toContain('"stale"');
});
