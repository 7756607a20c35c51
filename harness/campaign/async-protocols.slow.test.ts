/** A user's async protocols in the built package: with `runScenarios`, in workers, and with work that outlives a run. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { project } from "../hosts/live/testing/project.ts";
import { protocolThat, scenarioOf } from "./testing/toys.ts";

const { folder, write, run, read } = project();

const asyncProtocolThat = (...args: Parameters<typeof protocolThat>): string =>
  protocolThat(...args).replace("onRequest(", "async onRequest(");

write("pair/right.js", asyncProtocolThat('await ctx.rpc(ctx.id, { type: "ping" }, { timeoutMs: 50 })'));
write("pair/right.yaml", scenarioOf("right.js"));
write("pair/wrong.js", asyncProtocolThat('await ctx.sleep(1); if (request.serial === 2) throw new Error("the second")'));
write("pair/wrong.yaml", scenarioOf("wrong.js"));

it("runScenarios runs them at the top level of a module", () => {
  const index = pathToFileURL(join(import.meta.dirname, "../../dist/harness/index.js")).href;
  write(
    "main.js",
    `import { runScenarios } from ${JSON.stringify(index)};`,
    'const campaigns = await runScenarios("pair");',
    "console.log(JSON.stringify(campaigns.map(({ verdict, failures }) => [verdict, failures[0]?.violation.sentence])));",
  );
  const { stdout, stderr } = spawnSync(process.execPath, ["main.js"], { cwd: folder, encoding: "utf8" });
  expect(JSON.parse(stdout || "null"), stderr).toEqual([
    ["as expected", null],
    ["violation", expect.stringContaining("n1 threw in request: Error: the second")],
  ]);
});

it("reports an error after a wait for something unknown outside, and only in its own case", async () => {
  // The handler creates no resource: the module polls for it.
  const timer =
    "const waiting = []; (function poll() { for (const done of waiting.splice(0)) done(); setImmediate(poll).unref(); })();";
  const wait = "await new Promise((done) => waiting.push(done))";
  const outside = `if (bug === "outside") { ctx.reply(request, (value = request.op.value ?? value)); ${wait}; } throw new Error(bug)`;
  const options = 'options: { bug: { default: "outside", choices: ["outside", "inside"], doc: "" } },';
  write("port.js", timer + asyncProtocolThat(outside, options).replace("(ctx) =>", "(ctx, { bug }) =>"));
  write("port.yaml", scenarioOf("port.js", "runs: 2\ncases: { outside: {}, inside: { options: { bug: inside } } }"));
  const { said } = await run("port.yaml");
  expect(said).toContain("outside the simulation; it continued after the end of the run, and threw Error: outside");
  expect(JSON.parse(read("reports/port.inside-1/failure.json")).violation.check).toBe("contract");
});

it("shows the step that sent a response before its write was durable", async () => {
  const respond = `async onMessage() {
    const [number, early] = [(ctx.disk.read("next") ?? 0) + 1, ctx.disk.flush()];
    ctx.disk.write("next", number);
    await early;
    return number;
  }`;
  const ask = 'ctx.fact("given", { number: await ctx.rpc("n1", { type: "next" }, { timeoutMs: 80 }), to: request.id })';
  write(
    "early.js",
    asyncProtocolThat(`if (ctx.id !== "n2") return ctx.redirect(request, "n2"); ${ask}`).replace("onMessage() {}", respond),
  );
  const more = [
    "nodes: 2\nruns: 60\ninvariants: [{ agree: given.to, per: number }]",
    "faults: [{ crash: n1, every: 100ms..300ms, for: 1ms }]",
  ];
  write("early.yaml", scenarioOf("early.js", more.join("\n")));
  const { said } = await run("early.yaml", "--bail");
  expect(said).toMatch(/writes next; waits at .* ends a flush; [^;]*; sends next-response .* n1 crashes; 1 unsynced write lost/);
});

it("names a package whose pool of random bytes outlives a run, and still blames the user's own variable", async () => {
  const send = (id) => protocolThat(`ctx.send(ctx.id, { type: "id", id: ${id} })`);
  write("counter.js", `let count = 0; ${send("count++ + crypto.getRandomValues(new Uint8Array(1))[0]")}`);
  write("counter.yaml", scenarioOf("counter.js"));
  const own = await run("counter.yaml");
  expect(own.said).toContain("determinism is violated");
  expect(own.said).not.toContain("process.cwd");

  const pool =
    "let pool = []; export const id = () => (pool.length ? pool : (pool = [...crypto.getRandomValues(new Uint8Array(999))])).pop();";
  write("node_modules/@ids/pool/index.js", pool);
  write("pooled.js", `import { id } from "@ids/pool"; ${send("id()")}`);
  write("pooled.yaml", scenarioOf("pooled.js"));
  const { said } = await run("pooled.yaml");
  expect(said).toMatch(/\? unknown .* random bytes through @ids\/pool\. .* seedquake\/node/);
  expect(said).not.toContain("violated");
});
