/** Two versions of a protocol in one run. */

import { expect, test } from "vitest";
import { upgradeNotes } from "../campaign/findings/upgrades.ts";
import { CampaignTotals } from "../campaign/totals.ts";
import { faults } from "../faults/index.ts";
import { FakeWorld } from "../faults/testing/fake-world.ts";
import { upgrade } from "../faults/upgrade.ts";
import type { Protocol } from "../protocol.ts";
import { asExplicit, loadScenario } from "../scenario/index.ts";
import { writeExplicit } from "../scenario/text/write.ts";
import { mixedGoal } from "../sim/model/rollout.ts";
import { notTested } from "../text/notes.ts";
import { workloads } from "../workloads/index.ts";
import { withSingleVersions } from "./failure/single-versions.ts";
import { prepare } from "./prepare.ts";
import { runTraced } from "./simulate.ts";

/** Each node logs its version and the one that last used its disk. Version 0 cannot start. */
const echo: Protocol = {
  name: "echo",
  description: "",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1 }],
  workloads: ["echo"],
  client: { target: "any", tryMs: 50, timeoutMs: 50, retry: false },
  options: { version: { default: 2, doc: "" } },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx, { version }) => ({
    onStart() {
      if (version === 0) throw new Error("broken");
      const before = ctx.disk.read<number>("version");
      if (before !== undefined) ctx.log(`${ctx.id} ${before}>${version}`);
      ctx.disk.write("version", version);
      ctx.disk.sync();
      ctx.fact(Number(before) > Number(version) ? "newer-disk" : `runs-${version}`);
    },
    onRequest: (request) => ctx.reply(request, Object(request.op).value),
    onMessage() {},
  }),
};
const catalogue = { protocols: [echo], workloads, faults };

function prepared(lines: string, oldVersion = 1) {
  const text = `protocol: echo\nold: { options: { version: ${oldVersion} } }\nworkload: { echo: { operations: 20, within: 2s } }\n${lines}`;
  return prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
}

const restartsOf = (lines: string, seed = 1): string[] =>
  runTraced(prepared(`${lines}\nstrategy: random`), seed, { sites: false }).trace.flatMap((record) =>
    record.kind === "log" ? record.message : [],
  );

test("an upgrade keeps the disk, and a crash keeps the version", () => {
  const crashes = "{ crash: new, at: 1s, for: 1ms }, { crash: old, at: 1200ms, for: 1ms }";
  expect(restartsOf(`faults: [{ upgrade: n2, at: 100ms }, ${crashes}, { downgrade: all, at: 1500ms }]`)).toEqual([
    "n2 1>2",
    "n2 2>2",
    "n1 1>1",
    "n2 2>1",
  ]);
});

test("a rollout that follows a fact goes before one that is waiting, and the heal waits for both", () => {
  const items =
    "{ upgrade: n1, at: 1s, down: 2s }, { upgrade: n2, after: { fact: upgraded, by: n1 } }, { downgrade: n2, at: 1500ms }";
  expect(restartsOf(`faults: [${items}]`)).toEqual(["n1 1>2", "n2 1>2", "n2 2>1"]);
});

test("a rollback can stop halfway, and the upgrade can follow again", () => {
  const lines = "faults: [{ upgrade: [n1, n2, n3], at: 1ms, rollback: 2, again: true }]";
  expect(restartsOf(lines)).toEqual(["n1 1>2", "n2 1>2", "n3 1>2", "n3 2>1", "n2 2>1", "n2 1>2", "n3 1>2"]);
  expect(() => prepared("faults: [{ upgrade: all, again: true }]")).toThrow(/add "rollback: true"/);
});

test("a rollback of one server does not count the database", () => {
  const world = new FakeWorld({ servers: [], clients: [], selectors: [] });
  upgrade.begin(world, "x", { nodes: ["n1", "n2", "db"], downUs: 1, paceUs: 1, rollback: 1 });
  expect(world.calls.at(-1)).toBe("roll out old to n2");
});

test.each([
  ["[n1, n2, n3], rollback: true", []],
  ["[n1, n2, n3], rollback: 1", ["0 of 3 server nodes after a rollback; 1 of 3 server nodes after a rollback"]],
  ["[n1, n2, n3], rollback: true, batch: 2", ["1 of 3 server nodes; 2 of 3 server nodes after a rollback"]],
])("a pass of the upgrade %s names the mixtures that it never ran", (item, missed) => {
  const scenario = prepared(`faults: [{ upgrade: ${item}, at: 1ms }]`);
  const totals = new CampaignTotals([], ["upgrade-1"], []);
  totals.add(runTraced(scenario, 1));
  expect(upgradeNotes(scenario.scenario, totals)).toEqual(missed.map((text) => notTested(`the new version on ${text}`)));
});

test("the implied upgrade varies its order, stops early and rolls back, but rolls back a complete upgrade only on request", () => {
  const runsOf = (lines: string) => Array.from({ length: 60 }, (_, seed) => restartsOf(lines, seed + 1));
  const courseOf = (restarts: string[]) => restarts.map((one) => (one.endsWith("1>2") ? "+" : "-")).join("");
  const implied = runsOf("");
  expect(new Set(implied.map(([first]) => first)).size).toBe(3);
  expect(implied.map(courseOf)).toEqual(expect.arrayContaining(["+++", "+", "+-", "++-"]));
  expect(implied.map(courseOf).filter((course) => course.startsWith("+++-"))).toEqual([]);
  const requested = runsOf("faults: [{ upgrade: all, at: 100ms, pace: 50ms, rollback: any }]").map(courseOf);
  expect(requested).toEqual(expect.arrayContaining(["+++-", "+++--"]));
  expect(requested).not.toContain("+++---");
});

test("a pass of the implied upgrade says that no complete upgrade was rolled back", () => {
  const scenario = prepared("");
  const totals = new CampaignTotals([], ["upgrade-1"], []);
  totals.add(runTraced(scenario, 1));
  const notes = upgradeNotes(scenario.scenario, totals).join("\n");
  expect(notes).toContain("not tested: a rollback after a complete upgrade; add `{ upgrade: all, rollback: any }`");
  expect(notes).not.toContain("2 of 3 server nodes after a rollback");
});

test("a run has tested the upgrade only if an operation succeeded between its first and its last step", () => {
  const goalsAt = (pace: string) =>
    runTraced(prepared(`faults: [{ upgrade: [n1, n2, n3], at: 1ms, down: 1us, pace: ${pace} }]`), 1).goals;
  expect([goalsAt("1us"), goalsAt("900ms")]).toEqual([[], [mixedGoal]]);
});

test.each([
  ["newer-disk", []],
  ["runs-2", ["new"]],
])("the fact %s also occurs with these versions alone: %j", (fact, versions) => {
  const scenario = prepared(`faults: [{ upgrade: n1, at: 1s, rollback: true }]\ninvariants: [{ never: ${fact} }]`);
  expect(withSingleVersions(scenario, runTraced(scenario, 1)).failsAlone).toEqual(versions);
});

test.each([
  ["old", "", 0],
  ["new", "options: { version: 0 }", 1],
])("it is not a violation if the %s version cannot start", (version, lines, old) => {
  expect(runTraced(prepared(lines, old), 1)).toMatchObject({
    verdict: "unknown",
    unknown: expect.stringContaining(`the ${version} version does not start`),
  });
});

test("a counterexample replays both versions", () => {
  const { scenario, plan } = prepared("");
  const text = writeExplicit(asExplicit(scenario, 3, plan(3), catalogue), catalogue);
  expect(runTraced(prepare(loadScenario(text, "x.yaml", catalogue), catalogue), 3).digest).toBe(
    runTraced(prepared(""), 3).digest,
  );
});
