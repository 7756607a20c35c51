/** What a command on a compose file does before its first seed, and what the next one can skip. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { composeProject, script } from "../../containers/common/testing/compose-project.ts";

const { folder, write, read, describe, seedquake, textOf } = composeProject();
const password = "correct-horse-battery";

function define(ready: string, services: object, scenario: object = {}): void {
  write(
    "a.app.ts",
    'import { defineApp } from "seedquake/app";',
    'import { connect } from "node:net";',
    'const ask = () => new Promise((done, fail) => connect(1, "db").on("error", fail).on("close", () => done(null)).resume());',
    `export default defineApp({ compose: "./compose.yaml", images: ["./images.tar"], operate: ask, async ready() { await ask(); ${ready} } });`,
  );
  const workload = { requests: { operations: 3, within: "1s" } };
  describe({ services }, { app: "./a.app.ts", workload, settle: "1s", ...scenario });
}

/** `starts`: how often the server began to listen, in all runs. */
async function run(variables: Readonly<Record<string, string>> = {}, options = "") {
  const calls = write("calls.txt", "");
  const all = { SEEDQUAKE_CACHE: join(folder, "cache"), SEEDQUAKE_STRACE: join(folder, calls), PASSWORD: password, ...variables };
  const result = await seedquake(`run s.yaml --workers 1 --shrink none${options}`, all);
  const digest = /"digest": ?"(\w+)"/.exec(read("reports/summary.json"))?.[1];
  return { ...result, digest, starts: read(calls).match(/ listen\(/g)?.length };
}

const db = script("cat /conf; nc -ll -p 1 -e true", { volumes: ["./conf:/conf:ro"], environment: ["PASSWORD"] });

it("skips the dry run until something changes on which it depends, and makes the same runs", async () => {
  write("conf", "one");
  define("", { db }, { faults: ["tolerated"] });
  const cold = await run();
  expect(cold, cold.said).toMatchObject({ status: 0, digest: expect.any(String) });
  expect(await run()).toMatchObject({ digest: cold.digest, starts: cold.starts! - 1 });
  expect(textOf("cache/results")).not.toMatch(/leadUs|correct-horse/);

  define("", { db }, { faults: [{ pause: "db", at: "100ms", for: "10ms" }, "tolerated"], description: "edited" });
  const edited = await run();
  const uncached = await run({ SEEDQUAKE_CACHE: join(folder, "empty") });
  expect(edited).toMatchObject({ digest: uncached.digest, starts: uncached.starts! - 1 });

  expect((await run({ PASSWORD: "another-long-password" })).starts).toBe(uncached.starts);
  write("conf", "two");
  expect((await run()).starts).toBe(uncached.starts);
});

it("finds its entries again for a scenario without an app file", async () => {
  describe({ services: { test: script("true") } });
  const entries = async (): Promise<string[]> => {
    await run({ SEEDQUAKE_CACHE: join(folder, "generated") });
    return readdirSync(join(folder, "generated/results"));
  };
  const first = await entries();
  expect(first).not.toEqual([]);
  expect(await entries()).toEqual(first);
});

const pause = "await new Promise((done) => setTimeout(done, 1_500));";
const refusal = 'throw Object.assign(new Error("wrong password"), { isPermanent: true });';

it("makes a start with a permanent error only once, and waits for a job that may cure it", async () => {
  write("conf", "one");
  define(pause + refusal, { db });
  const refused = await run({}, " --runs 3 --workers 2");
  expect(refused).toMatchObject({ status: 3, starts: 1, said: expect.stringMatching(/for 60 s.*cannot cure: wrong password/) });
  const job = script("sleep 200");
  define(`${pause} if (performance.now() < 200_000) ${refusal}`, { db, job });
  expect((await run()).status).toBe(0);
});

// A shared volume ends the rehearsal of the entry point at once.
it.each(["", "ls /shared;"])("ends a start at the limit of --time, and shows what it waits for: %s", async (first) => {
  const loop = "while true; do echo loading the index; seq 300 | while read n; do :; done; sleep 0.01; done";
  const volumes = ["./shared:/shared"];
  write("shared/file", "");
  const busy = script(first + loop, { volumes });
  define("", { db: busy, job: script("true", { volumes }) });
  const { status, said } = await run({ SEEDQUAKE_STRACE: "" }, " --time 1s");
  expect(said).toMatch(/dry run, starting.*last printed: loading the index/);
  expect(said).toMatch(/not ready when --time ended/);
  expect(status).toBe(3);
});
