/** A signal ends the command in the middle of a run. */

import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { protocolThat, scenarioOf } from "../../campaign/testing/toys.ts";
import { project } from "../../hosts/live/testing/project.ts";

const { write, start, read } = project();

// The run would take more than an hour, although each of its handlers returns soon.
const slowly =
  'if (request.serial === 1) writeSync(2, "running"); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)';
write("slow.js", 'import { writeSync } from "node:fs";', protocolThat(slowly));
write(
  "slow.yaml",
  "protocol: ./slow.js",
  "clients: 1",
  "strategy: random",
  "workload: { register: { operations: 20000, within: 10m } }",
);

it("gives up a long run on SIGTERM, and writes the reports", async () => {
  const { child, ended } = start("run", "slow.yaml", "--workers", "1");
  onTestFinished(() => void child.kill("SIGKILL"));
  expect(String(await once(child.stderr, "data"))).toBe("running");
  child.kill("SIGTERM");
  expect((await ended).status).toBe(130);
  expect(JSON.parse(read("reports/summary.json"))).toMatchObject({ interrupted: true });
});

write("throws.js", protocolThat('if (request.serial === 3) throw new Error("the third")'));
write("throws.yaml", scenarioOf("throws.js"));

it("has written the shrunk counterexample before its analysis, which a second interrupt would end", async () => {
  const { child, ended } = start("run", "throws.yaml", "--workers", "1", "--out", "early", "--futures", "100000000");
  onTestFinished(() => void child.kill("SIGKILL"));
  let printed = "";
  child.stdout.on("data", (chunk) => (printed += chunk));
  await expect.poll(() => printed, { timeout: 60_000 }).toContain("5 operations ->");
  child.kill("SIGKILL");
  await ended;
  expect(await start("replay", "early/throws-1/counterexample.yaml").ended).toEqual({
    status: 1,
    said: expect.stringContaining("the third"),
  });
});
