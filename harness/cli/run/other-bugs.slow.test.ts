/** A regression meets a known bug that violates another check. */

import { afterAll, beforeEach, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import { protocolWith, scenarioWith } from "../contract/testing/histories/store.ts";
import { Repository } from "../contract/testing/project.ts";

const repository = new Repository();
afterAll(() => repository.remove());
beforeEach(() => {
  repository.write("package.json", '{ "type": "module" }');
  repository.git("init", "-q");
  repository.git("clean", "-qfd", "scenarios", "known.json");
});

/** Further changes, as statements of `onStart`. */
const statements: Record<string, string> = {
  draws: "ctx.random.integer(1, 12);",
  "seldom erases": 'if (ctx.random.integer(1, 12) === 1 && epoch === 2) { ctx.disk.write("y", null); ctx.disk.sync(); }',
  "cannot restart": 'if (epoch > 1) throw new Error("cannot restart");',
  "often throws": 'if (ctx.random.integer(1, 6) === 1 && epoch === 2) throw new Error("bad cache");',
  "seldom throws": 'if (epoch === 2 && ctx.random.integer(1, 30) === 2) throw new Error("no index");',
};

function commit(...changes: string[]) {
  const added = changes.map((change) => statements[change] ?? "").join("\n");
  repository.write(
    "store.js",
    protocolWith(new Set(changes as never[])).replace('if (ctx.id === "n1") ctx.fact', `${added}\n$&`),
  );
  repository.write("scenarios/store.yaml", scenarioWith(new Set(changes as never[])));
}

const suite = "scenarios/regressions.yaml";
const run = (options: string) => repository.seedquake(`run ${options} --workers 1`);
const gate = () => run(`${suite} --baseline known.json`);
const update = async (path: string) => expect((await run(`${path} --baseline known.json --update-baseline`)).status).toBe(0);

async function save(variations: number) {
  expect((await run("scenarios/store.yaml --seed 101 --runs 300 --bail --save")).status).toBe(1);
  repository.write(suite, repository.read(suite).replace(/around: \d+/g, `around: ${variations}`));
}

async function expectGate(status: number, pattern: RegExp) {
  const result = await gate();
  expect([result.status, result.text]).toEqual([status, expect.stringMatching(pattern)]);
}

it.each(["scenarios", "scenarios/store.yaml"])("its own bug shows in a late variation, after an update of %s", async (path) => {
  commit("seldom erases");
  await save(60);
  commit("epoch", "draws", "slower");
  await update(path);
  commit("epoch", "draws");
  await expectGate(0, /known +\S+\.around +60 runs/);
  repository.write("store.js", repository.read("store.js").replace(statements["draws"]!, `$&${statements["seldom erases"]}`));
  const { status, out, codes } = await type(repository.folder, "run", suite, "--baseline", "known.json", "--workers", "1");
  expect([status, out, codes]).toEqual([1, expect.stringContaining("linearizable is violated (new)"), ["linearizable"]]);
});

it("it passes if it was saved for an error in a handler", async () => {
  commit("cannot restart");
  await save(5);
  commit("epoch");
  await update("scenarios/store.yaml");
  await expectGate(0, /2 known/);
});

it("another error is not taken for the known one", async () => {
  commit("unsynced");
  await save(60);
  commit("often throws");
  await update("scenarios/store.yaml");
  await expectGate(0, /known +\S+\.around +60 runs/);
  commit("often throws", "seldom throws");
  await expectGate(1, /no index.*\(new\)/);
});

it("its open bug is not called fixed while an error ends the runs", async () => {
  commit("unsynced");
  await save(5);
  await update(suite);
  commit("unsynced", "cannot restart");
  expect((await gate()).text).not.toContain("fixed");
  commit();
  await expectGate(0, /fixed/);
});

it("it is inconclusive if it has become stale", async () => {
  const withInvariant = (text: string) =>
    text.replace("invariants: [", "$&{ name: fresh starts, at-most-one: restarted, per: n, once: true }, ");
  commit();
  repository.write("scenarios/store.yaml", withInvariant(scenarioWith(new Set())));
  repository.write(
    "store.js",
    repository.read("store.js").replace('if (ctx.id === "n1") ctx.fact', 'ctx.fact("restarted", { n: ctx.id });\n$&'),
  );
  await save(5);
  commit("epoch");
  await update("scenarios/store.yaml");
  await expectGate(3, /the regression is stale: its check "fresh starts"/);
});

it("it is inconclusive if a known error ends most of its variations", async () => {
  commit("unsynced");
  await save(5);
  commit("cannot restart");
  await update("scenarios/store.yaml");
  await expectGate(3, /a known error ends 5 of the regression's 5 runs/);
});

it("its own error shows in a late variation, behind a known error", { tags: "gate" }, async () => {
  commit("seldom throws");
  await save(60);
  commit("often throws");
  await update("scenarios");
  await expectGate(0, /known +\S+\.around +60 runs/);
  commit("often throws", "seldom throws");
  await expectGate(1, /no index.*\(new\)/);
});

it("its own bug is new behind an entry without seeds", async () => {
  commit("unsynced");
  await save(5);
  commit("epoch");
  await update("scenarios/store.yaml");
  repository.write(
    "known.json",
    JSON.stringify(JSON.parse(repository.read("known.json"), (key, value) => (key === "seeds" ? undefined : value))),
  );
  commit("epoch", "unsynced");
  await expectGate(1, /linearizable is violated \(new\)/);
});
