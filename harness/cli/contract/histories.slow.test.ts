/** The gate gives the correct result after any history of commits. model.ts says which result is correct. */

import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { forms, type Gate, Model, type Visible } from "./testing/histories/model.ts";
import { type Bug, bugs, type Edit, edits, protocolWith, scenarioWith } from "./testing/histories/store.ts";
import { Repository, type Result } from "./testing/project.ts";

type Command = fc.AsyncCommand<Model, Repository>;

const otherSeeds = "--seed 101";
const repository = new Repository();
const run = (options: string): Promise<Result> => repository.seedquake(`run --workers 1 ${options}`.trim());

function write(changes: readonly (Bug | Edit)[]): void {
  repository.write("store.js", protocolWith(new Set(changes)));
  repository.write("scenarios/store.yaml", scenarioWith(new Set(changes)));
}

function command(name: string, check: (model: Model) => boolean, act: (model: Model) => Promise<void> | void): Command {
  return { check, run: async (model) => act(model), toString: () => name };
}

/** The first of these commands that applies. */
function either(...commands: Command[]): Command {
  let chosen: Command | undefined;
  return {
    check(model) {
      chosen = commands.find((one) => one.check(model));
      return chosen !== undefined;
    },
    run: (model, real) => chosen!.run(model, real),
    toString: () => String(chosen ?? "not reached"),
  };
}

function change(name: string, check: (model: Model) => boolean, next: (code: Model["code"]) => Partial<Model["code"]>): Command {
  return command(name, check, (model) => {
    model.code = { ...model.code, ...next(model.code) };
    write([...model.code.bugs, ...model.code.edits]);
    repository.commit(name);
  });
}

const add = (bug: Bug) =>
  change(
    `add ${bug}`,
    ({ code }) => !code.bugs.includes(bug),
    (code) => ({ bugs: [...code.bugs, bug] }),
  );

const fix = (bug: Bug) =>
  change(
    `fix ${bug}`,
    ({ code }) => code.bugs.includes(bug),
    (code) => ({ bugs: code.bugs.filter((other) => other !== bug) }),
  );

const edit = (one: Edit) =>
  change(
    `edit: ${one}`,
    ({ code }) => !code.edits.includes(one),
    (code) => ({ edits: [...code.edits, one] }),
  );

const updateBaseline = command(
  "update the baseline",
  () => true,
  async (model) => {
    const { status, text } = await run("--baseline known.json --update-baseline");
    expect(status, text).toBe(0);
    repository.commit("baseline");
    // The further seeds of a failing scenario, and the variations of a regression, may have recorded any bug.
    model.baseline = { ...model.code, known: model.shown("all").length > 0 ? model.code.bugs : [] };
    model.lastFailed = undefined;
  },
);

/** With several bugs, the model would not know which one is saved. */
const save = command(
  "save a regression",
  ({ code }) => code.bugs.length === 1 && !code.regressions.includes(code.bugs[0]!),
  async (model) => {
    const { status, text } = await run(`scenarios/store.yaml ${otherSeeds} --bail --save`);
    expect([status, text]).toEqual([1, expect.stringContaining("saved as")]);
    const suite = "scenarios/regressions.yaml";
    // Fewer variations save time.
    repository.write(suite, repository.read(suite).replace(/around: \d+/g, "around: 5"));
    repository.commit("regression");
    model.code = { ...model.code, regressions: [...model.code.regressions, ...model.code.bugs] };
    model.lastFailed = model.code.bugs;
  },
);

async function runGate({ form, hasBaseline }: Gate): Promise<Result> {
  const options = hasBaseline ? "--baseline known.json" : "--shrink none";
  if (form === "shards") {
    for (const shard of [1, 2]) await run(`--shard ${shard}/2 --shrink none --out out/${shard}`);
    return repository.seedquake(`merge out/1 out/2 --workers 1 ${options}`);
  }
  const first = {
    all: "scenarios",
    "other seeds": otherSeeds,
    bail: "--bail",
    changed: "--changed first",
    "last failed": "--last-failed",
    regressions: "scenarios/regressions.yaml",
  }[form];
  return run(`${first} ${options}`);
}

const gate = (form: Gate["form"], hasBaseline: boolean) =>
  command(
    `gate: ${form}${hasBaseline ? ", with the baseline" : ""}`,
    ({ baseline, code }) => (!hasBaseline || baseline !== undefined) && (form !== "regressions" || code.regressions.length > 0),
    async (model) => {
      const { status, text } = await runGate({ form, hasBaseline });
      expect(model.allowed({ form, hasBaseline }), `exit ${status}:\n${text}`).toContain(status);
      model.lastFailed = status === 0 ? undefined : model.culprits({ form, hasBaseline });
    },
  );

const visible: Visible = { own: ["stale", "unsynced", "epoch"], other: bugs };

async function play(history: Iterable<Command>): Promise<void> {
  repository.git("reset", "-q", "--hard", "first");
  repository.git("clean", "-qfdx");
  await fc.asyncModelRun(() => ({ model: new Model(visible), real: repository }), history);
}

beforeAll(() => {
  repository.write("package.json", '{ "type": "module" }');
  repository.write(".gitignore", "out\nreports\n");
  write([]);
  repository.git("init", "-q");
  repository.commit("first");
  repository.git("tag", "first");
});
afterAll(() => repository.remove());

it.each(bugs)("the model knows at which seeds the bug %s shows", async (bug) => {
  await play([add(bug)]);
  expect((await run("--shrink none --bail")).status).toBe(visible.own.includes(bug) ? 1 : 0);
  expect((await run(`--shrink none --bail ${otherSeeds}`)).status).toBe(1);
});

it.each<[string, Command[]]>([
  ["a second bug of the same check", [add("stale"), updateBaseline, edit("slower"), add("unsynced"), gate("all", true)]],
  ["a bug behind a known invariant", [add("epoch"), updateBaseline, add("unsynced"), gate("all", true)]],
  ["a known bug that another one hid", [add("epoch"), add("stale"), updateBaseline, fix("epoch"), gate("all", true)]],
  ["a failure at other seeds", [add("rare"), gate("other seeds", false), gate("last failed", false)]],
  ["a regression whose fact is renamed", [add("epoch"), save, edit("renamed"), gate("regressions", false)]],
  ["a regression that meets a bug of the same update", [add("unsynced"), save, add("epoch"), updateBaseline, gate("all", true)]],
])("%s", (_, history) => play(history));

it("random histories", { timeout: 3_600_000 }, async () => {
  const anyBug = fc.constantFrom(...bugs);
  const anyChange = fc.oneof(
    { weight: 4, arbitrary: anyBug.map((bug) => either(add(bug), fix(bug))) },
    { weight: 2, arbitrary: fc.constantFrom(...edits).map(edit) },
    { weight: 2, arbitrary: fc.constantFrom(updateBaseline, save) },
  );
  const anyGate = fc
    .tuple(fc.constantFrom(...forms), fc.constantFrom(true, true, true, false))
    .map(([form, hasBaseline]) =>
      either(gate(form, hasBaseline), gate(form, false), gate("all", hasBaseline), gate("all", false)),
    );
  // A history is of interest once a bug is known, and a gate follows each change.
  const start = fc.tuple(anyBug.map(add), fc.constantFrom(updateBaseline, updateBaseline, save));
  const steps = fc.array(fc.tuple(anyChange, anyGate), { minLength: 2, maxLength: 6, size: "max" });
  const isFull = process.env["SEEDQUAKE_ALL"] !== undefined;
  await fc.assert(
    fc.asyncProperty(start, steps, (first, rest) => play([...first, ...rest.flat()])),
    // Shrinking takes minutes.
    { seed: 1, numRuns: isFull ? 60 : 3, unbiased: true, endOnFailure: !isFull },
  );
});
