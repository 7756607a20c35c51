/** Regressions and --last-failed repeat a failure with its scenario as that is now. Uses the built dist/. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-records-"));
afterAll(() => rmSync(root, { recursive: true }));

/** It gives out a number again after a crash. */
const code = `export const protocol = {
  name: "tickets", description: "Gives out numbers.", transport: "datagram",
  roles: [{ name: "server", default: 1, min: 1 }], workloads: ["unique-ids"],
  client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false },
  tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create: (ctx) => ({
    onMessage() {},
    onRequest(request) {
      const number = (ctx.disk.read("last") ?? 0) + 1;
      ctx.disk.write("last", number);
      /* sync */
      /* other */
      ctx.fact("given", { number });
      ctx.reply(request, number);
    },
  }),
};`;
const scenario = `protocol: ./tickets.ts
workload: { unique-ids: { operations: 6, within: 1s } }
faults: [{ crash: any, every: 200ms..400ms, for: 5ms }]
invariants: [{ at-most-one: given, per: number, once: true }]
strategy: random
runs: 5
`;

function project(name: string, text = scenario) {
  const folder = join(root, name);
  const path = (file: string): string => join(folder, "scenarios", file);
  mkdirSync(path(""), { recursive: true });
  writeFileSync(path("tickets.ts"), code);
  writeFileSync(path("tickets.yaml"), text);
  const edit = (file: string, from: string, to: string): void =>
    writeFileSync(path(file), readFileSync(path(file), "utf8").replaceAll(from, to));
  const run = (...args: string[]) => type(folder, "run", ...args, "--workers", "1");
  const fix = (): void => edit("tickets.ts", "/* sync */", "ctx.disk.sync();");
  return { folder, path, edit, run, fix, regressions: () => run("scenarios/regressions.yaml", "--shrink", "none") };
}

const stale = (reason: string) => ({ status: 3, out: expect.stringMatching(new RegExp(`stale: its check[^]*${reason}`)) });

it("judges a regression by the current invariants, and says when it is stale", async () => {
  const { path, edit, run, fix, regressions } = project("renamed");
  await run("--bail", "--save");
  edit("regressions.yaml", "500 runs", "10 runs");
  edit("tickets.ts", "given", "issued");
  edit("tickets.yaml", "given", "issued");
  expect(await regressions()).toMatchObject({ status: 1, out: expect.stringContaining("issued") });
  fix();
  expect(await regressions()).toMatchObject(stale("no longer in the"));
  edit("regressions.yaml", "given", "issued");
  expect((await regressions()).status).toBe(0);

  edit("regressions.yaml", "issued", "given");
  renameSync(path("tickets.yaml"), path("other.yaml"));
  const copied = await regressions();
  expect(copied).toMatchObject(stale("observed nothing"));
  expect(copied.out).toContain("runs from its own copy");
});

it("names the scenario of a counterexample that is saved from its report", async () => {
  const { folder, path, run } = project("replayed");
  await run("--bail");
  const [{ failures }] = JSON.parse(readFileSync(join(folder, "reports", "summary.json"), "utf8")).campaigns;
  await type(folder, "replay", `${failures[0].folder}/counterexample.yaml`, "--save", "twice");
  expect(readFileSync(path("regressions.yaml"), "utf8")).toContain("scenario: tickets.yaml");
});

it.each(["first", "none"])("repeats a failure at other seeds until it is fixed, with --shrink %s", async (shrink) => {
  const { edit, run, fix } = project(
    `last-${shrink}`,
    scenario.replace("runs: 5", "runs: 1").replace("200ms..400ms", "500ms..8s"),
  );
  edit("tickets.yaml", "invariants:", "require: { answered: 0% }\ninvariants:");
  expect((await run("--shrink", "none")).status).not.toBe(1);
  expect((await run("--seed", "100", "--runs", "200", "--bail", "--shrink", shrink)).status).toBe(1);
  for (let i = 0; i < 2; i++) expect((await run("--last-failed", "--shrink", shrink)).status).toBe(1);
  fix();
  expect((await run("--last-failed", "--shrink", shrink)).status).toBe(0);
});

it("lets a regression go on after a known bug of its scenario that violates another check", async () => {
  const { edit, run, fix } = project("known");
  await run("--bail", "--save");
  fix();
  edit("regressions.yaml", "500 runs", "10 runs");
  edit("tickets.ts", "/* other */", 'ctx.fact("greeted", { by: "me" });');
  edit("tickets.yaml", "once: true }", "once: true }, { at-most-one: greeted, per: by, once: true }");
  await run("scenarios/tickets.yaml", "--baseline", "known.json", "--update-baseline");
  expect((await run("scenarios/regressions.yaml", "--shrink", "none")).status).toBe(1);
  expect((await run("--baseline", "known.json")).status).toBe(0);
  edit("tickets.ts", "ctx.disk.sync();", "");
  expect((await run("scenarios/regressions.yaml", "--baseline", "known.json")).status).toBe(1);
});

const baseline = ["--baseline", "known.json"];

it("saves a new failure, but no known one", async () => {
  const { path, edit, run } = project("saved");
  await run(...baseline, "--update-baseline");
  expect(await run(...baseline, "--seed", "100", "--save")).toMatchObject({ status: 0 });
  expect(existsSync(path("regressions.yaml"))).toBe(false);
  edit("tickets.ts", "/* other */", 'throw new Error("boom");');
  expect((await run(...baseline, "--save")).status).toBe(1);
  expect(readFileSync(path("regressions.yaml"), "utf8")).toContain("was: contract");
});

it("does not save a bug again that a regression shows, but saves another", async () => {
  const { path, edit, run } = project("saved-once");
  const count = (): number => readdirSync(path("regressions")).length;
  await run("--save");
  const before = count();
  edit("regressions.yaml", "500 runs", "2 runs");
  expect((await run("--seed", "100", "--save")).out).toContain("fails in the same way");
  expect(count()).toBe(before);
  edit("tickets.ts", "/* other */", 'throw new Error("boom");');
  await run("scenarios/tickets.yaml", "--seed", "200", "--save");
  expect(count()).toBe(before + 1);
});

it("compares a run of --last-failed with the known bugs of its scenario", async () => {
  const { edit, run } = project("last-known");
  await run(...baseline, "--update-baseline");
  expect((await run()).status).toBe(1);
  const known = await run(...baseline, "--last-failed");
  expect(known).toMatchObject({ status: 0, out: expect.stringMatching(/known +tickets\.last-failed/) });
  edit("tickets.ts", "/* other */", 'throw new Error("boom");');
  expect((await run(...baseline)).status).toBe(1);
  const added = await run(...baseline, "--last-failed");
  expect(added).toMatchObject({ status: 1, out: expect.stringMatching(/violation +tickets\.last-failed/) });
  expect(added.out).not.toMatch(/fixed, or not found.*last-failed/);
});

it("calls a known bug stale once the fact of its check is renamed, and another error new", async () => {
  const { edit, run } = project("known-renamed");
  await run(...baseline, "--update-baseline");
  edit("tickets.ts", "given", "issued");
  edit("tickets.yaml", "given", "issued");
  const { status, out } = await run(...baseline);
  expect([status, out.includes("counterexample is stale"), out.includes("fixed, or")]).toEqual([3, true, false]);
  edit("tickets.ts", "/* other */", 'if (number === 2) throw new Error("boom");');
  expect((await run(...baseline)).status).toBe(1);
});
