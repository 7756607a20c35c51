/** What Docker would not bring back: the reboot of the host, and the warnings about policies, volumes and hidden crashes. */

import { expect, it } from "vitest";
import { composeProject, script } from "../common/testing/compose-project.ts";

const { describe, seedquake, write, read } = composeProject();

const server = (lines: string, more: object) => script(`trap 'exit 0' TERM; ${lines}; sleep 99999 & wait`, more);
const db = (more: object) => server("echo 1 > /tmp/index.html; httpd -h /tmp", more);
/** It exits if it cannot reach db at its start. */
const web = (more: object = {}) =>
  server("wget -qO /tmp/index.html db; httpd -h /tmp", { restart: "always", depends_on: ["db"], ...more });
const ofService = { connect: "http://web/", workload: undefined, faults: ["tolerated"] };

it("names a missing policy below the table of a pass", async () => {
  describe({ services: { web: web(), db: db({}) } }, { ...ofService, supports: ["persistence"], runs: 1 });
  const { status, said } = await seedquake("run s.yaml --workers 1 --shrink none");
  expect([status, said]).toEqual([
    0,
    expect.stringMatching(/not tested: .*the missing restart policy of db, .* details: --verbose/),
  ]);
});

it("leaves a service without a policy down, and passes the same counterexample once that has one", async () => {
  const stack = (restart?: string) => ({ services: { web: web(), db: db({ restart }) } });
  describe(stack(), { ...ofService, supports: ["reboot"], runs: 2 });
  const { status, said } = await seedquake();
  expect(status, said).toBe(1);
  expect(said).toContain("seed 1 disrupts db, seed 2 disrupts web and the host");
  expect(said).toMatch(/the host reboots +never/);
  expect(said).toContain("db was not started after the reboot of its host, because it has no `restart` policy");

  write("compose.yaml", JSON.stringify({ name: "test", ...stack("unless-stopped") }));
  expect(read("reports/s-2/counterexample.yaml")).toContain("reboot:");
  const replayed = await seedquake("replay reports/s-2/counterexample.yaml");
  expect(replayed.said).toMatch(/^valid: nothing was violated/);
});

it("runs no pre_stop hook, which only Compose's commands do", async () => {
  describe(
    { services: { web: db({ restart: "always", pre_stop: [{ command: ["false"] }] }) } },
    { ...ofService, faults: [{ reboot: "all", at: "2s", for: "500ms" }] },
  );
  const { status, said } = await seedquake();
  expect(status, said).toBe(0);
  expect(said).not.toContain("pre_stop");
});

it("refuses a restart policy that Docker would refuse", async () => {
  describe({ services: { web: db({ deploy: { restart_policy: { condition: "any", max_attempts: 2 } } }) } }, ofService);
  const { status, said } = await seedquake();
  expect(status, said).toBe(2);
  expect(said).toContain("Docker would refuse to create web");
});

it("leaves a worker down that has no port, and ends at its stop signal before its child", async () => {
  describe(
    { services: { web: db({ restart: "always" }), worker: server("true", {}) } },
    { ...ofService, faults: [{ reboot: "all", for: "12s" }] },
  );
  const { status, said } = await seedquake();
  expect(status, said).toBe(1);
  expect(said).toContain("worker was not started after the reboot");
});

it("starts all services at once, so that one may use up its restarts before its dependency is back", async () => {
  const slow = server("sleep 3; echo 1 > /tmp/index.html; httpd -h /tmp", {
    restart: "always",
    healthcheck: { test: "wget -qO- localhost", interval: "1s", retries: 9 },
  });
  const limited = script("wget -qO /tmp/index.html db; httpd -f -h /tmp", {
    restart: "on-failure:2",
    depends_on: { db: { condition: "service_healthy" } },
  });
  describe({ services: { web: limited, db: slow } }, { ...ofService, faults: [{ reboot: "all", for: "12s" }] });
  const { status, said } = await seedquake();
  expect(status, said).toBe(1);
  expect(said).toContain("and has used up those restarts");
});

it("counts an exit that a policy follows with a restart, and warns of data in an anonymous volume, but not of a job", async () => {
  const fragile = script(
    "until wget -qO /tmp/index.html db; do sleep 1; done; httpd -h /tmp; while wget -qO- db; do sleep 1; done; exit 7",
    {
      restart: "always",
    },
  );
  const services = { web: fragile, db: db({ restart: "always", volumes: ["/tmp", "/unused"] }), job: script("true") };
  describe({ services }, { ...ofService, faults: [{ kill: "db", for: "5s" }] });
  const { status, said } = await seedquake();
  expect(status, said).toBe(0);
  expect(said).toMatch(/unplanned exit: web exited with code 7 and was restarted by its policy/);
  expect(said.match(/data in the anonymous volume \S+/g)).toEqual(["data in the anonymous volume /tmp,"]);
  expect(said).not.toContain("missing restart policy");
});
