/** Compose files that cannot be tested, and end early. */

import { expect, it } from "vitest";
import { composeProject, script } from "./testing/compose-project.ts";

const { folder, write, describe, seedquake } = composeProject();

function runWithReady(body: string) {
  write(
    "a.app.ts",
    'import { defineApp } from "seedquake/app";',
    'const keys = { compose: "./compose.yaml", images: ["./images.tar"], operate() {} };',
    "const startMs = Date.now();",
    `export default defineApp({ ...keys, async ready() { if (Date.now() - startMs > 45_000) return; ${body} } });`,
  );
  const workload = { requests: { operations: 3, within: "1s" } };
  describe({ services: { db: script("nc -ll -p 1 -e true") } }, { app: "./a.app.ts", workload, settle: "1s" });
  return seedquake();
}

it("stops a ready that repeats one error, unless it still sends something", async () => {
  const stuck = await runWithReady('throw new Error("the pool is closed");');
  expect(stuck).toMatchObject({ status: 3, said: expect.stringMatching(/for 30 s, `ready` sent nothing.*the pool is closed/) });
  const trying = await runWithReady('await new Promise((done) => setTimeout(done, 1_000)); await fetch("http://db:2");');
  expect(trying.status, trying.said).toBe(0);
});

it("skips a scenario with `install` if Compose is missing, and refuses one without", async () => {
  const services = { db1: script("true"), db2: script("true") };
  const scenario = { connect: "redis://db", workload: undefined, faults: [{ kill: "db2", at: "1s" }] };
  describe({ services }, { ...scenario, compose: { file: "./compose.yaml", install: "make images" } });
  const skipped = await seedquake("run s.yaml --workers 1", { PATH: folder });
  expect(skipped).toMatchObject({ status: 3, said: expect.stringMatching(/skipping s.yaml: .*needs `docker compose`/) });
  describe({ services }, scenario);
  expect((await seedquake("run s.yaml --workers 1", { PATH: folder })).status).toBe(2);
});

it("offers to leave out a service without an image, and then runs without it", async () => {
  const services = { db: script("true"), web: { build: ".", depends_on: ["db"] } };
  describe({ services });
  const { status, said } = await seedquake();
  expect(said).toMatch(/the image test-web of the service web .*`compose: \{ file: \.{3}, services: .*explain containers/s);
  expect(status).toBe(2);
  describe({ services }, { compose: { file: "./compose.yaml", services: ["db"] } });
  expect((await seedquake()).said).toMatch(/ 1 run .*the roles of the compose file are db 1 scenario/);
});
