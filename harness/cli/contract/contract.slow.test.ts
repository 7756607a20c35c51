/** Every feature of the CI gate works for every kind of system. Each test is one cell of that table. */

import { spawnSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { baselineText } from "../../campaign/baseline/index.ts";
import { command, environment } from "../../dev/testing/command.ts";
import { kinds, unknownImages } from "./testing/kinds.ts";
import { Project, type Result, scenarioFile } from "./testing/project.ts";

const root = join(command, "../../..");

function expectStatus({ status, text }: Result, expected: number): void {
  expect(status, text).toBe(expected);
}

/** Several cells look at the result of one command. */
function once<Value>(make: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= make());
}

for (const [name, kind] of Object.entries(kinds)) {
  describe(name, { tags: kind.isInGate ? ["gate"] : [] }, () => {
    let project: Project;
    beforeAll(() => {
      project = new Project(kind);
      return project.create();
    });
    beforeEach(() => project.reset());
    afterAll(() => project.remove());

    const { check = "linearizable" } = kind;
    const quick = "--workers 1 --shrink none";
    const run = (options: string): Promise<Result> => project.seedquake(`run ${scenarioFile} ${quick} ${options}`);
    const whole = `--runs ${kind.shardedRuns}`;
    const outcomeIn = (out: string) =>
      project.campaignsIn(out).map(({ verdict, runs, digest, failures }) => {
        return { verdict, runs, digest, seeds: failures.map(({ seed }) => seed) };
      });

    // These three need the edit "forgets".
    const failed = once(() => run(`${whole} --out out/broken`));
    const firstShard = once(() => run(`${whole} --shard 1/2 --out out/1`));
    const recorded = once(async () => {
      const result = await run("--shrink first --save --baseline out/known.json --update-baseline --out out/recorded");
      expectStatus(result, 0);
      const suite = "scenarios/regressions.yaml";
      // Fewer variations save time. Those of a Node.js app are cheap, so it keeps what --save has written.
      if (name !== "node-app") project.write(suite, project.read(suite).replace(/around: \d+/g, "around: 5"));
      return project.copy("recorded");
    });

    async function saveRegression(): Promise<void> {
      project.edit("forgets");
      cpSync(join(await recorded(), "scenarios"), join(project.folder, "scenarios"), { recursive: true });
    }

    it("run: the exit status, JUnit and summary.json agree", async () => {
      expectStatus(await run("--out out/correct"), 0);
      expect(outcomeIn("out/correct")).toMatchObject([{ verdict: "as expected", runs: 2, seeds: [] }]);
      expect(project.read("out/correct/junit.xml")).not.toMatch(/<failure|<error|<skipped/);
      project.edit("forgets");
      expectStatus(await failed(), 1);
      expect(outcomeIn("out/broken")).toMatchObject([{ verdict: "violation" }]);
      expect(project.read("out/broken/junit.xml")).toMatch(new RegExp(`<failure[^>]*${check}`));
    });

    it("vitest: the broken system fails, and the correct one passes with its regression", async () => {
      const { parent } = project;
      await saveRegression();
      project.copy("broken");
      project.edit();
      project.copy("correct");
      mkdirSync(join(parent, "node_modules"));
      symlinkSync(root, join(parent, "node_modules/seedquake"));
      const files = JSON.stringify([`broken/${scenarioFile}`, `correct/${scenarioFile}`, "correct/scenarios/regressions.yaml"]);
      writeFileSync(join(parent, "a.test.mjs"), `import { scenarios } from "seedquake/vitest";\nawait scenarios(${files});`);
      // As if the package were installed, and not linked.
      writeFileSync(join(parent, "vitest.config.mjs"), "export default { test: { server: { deps: { external: [/dist/] } } } };");
      const args = [join(root, "node_modules/vitest/vitest.mjs"), "run", "--reporter=json", "--outputFile=a.json"];
      const { status, stderr } = spawnSync(process.execPath, args, { cwd: parent, env: environment, encoding: "utf8" });
      expect(status, stderr).toBe(1);
      const [{ assertionResults, message }] = JSON.parse(readFileSync(join(parent, "a.json"), "utf8")).testResults;
      expect(assertionResults, message).toMatchObject([
        { status: "passed", title: expect.stringContaining("regressions/") },
        { status: "passed", title: expect.stringContaining(".around") },
        { status: "failed", failureMessages: [expect.stringContaining(check)] },
        { status: "passed" },
      ]);
    });

    it("replay: the printed command repeats the failure, also in a copy of the project", async () => {
      project.edit("forgets");
      const [, printed] = /^ +replay +npx seedquake (.*)$/m.exec((await failed()).text)!;
      const here = await project.seedquake(printed!);
      const copy = project.copy("elsewhere");
      project.edit();
      for (const result of [here, await project.seedquake(printed!, copy)]) {
        expectStatus(result, 1);
        expect(result.text).toContain(check);
      }
    });

    it("--save: the regression fails after a harmless edit, and passes after the fix", async () => {
      await saveRegression();
      const line = `run scenarios/regressions.yaml ${quick} --bail --out out/saved`;
      project.edit("forgets", "harmless");
      expectStatus(await project.seedquake(line), 1);
      expect(outcomeIn("out/saved").at(-1)).toMatchObject({ verdict: "violation" });
      project.edit("harmless");
      expectStatus(await project.seedquake(line), 0);
      expect(outcomeIn("out/saved")).toMatchObject([{ runs: 1 }, { runs: name === "node-app" ? 50 : 5 }]);
    });

    it("--baseline: the known bug passes, also after a harmless edit, and a second bug fails", async () => {
      await saveRegression();
      for (const [edits, status] of [
        [["forgets"], 0],
        [["forgets", "harmless"], 0],
        [["forgets", "crashes"], 1],
        [["drops"], 1],
      ] as const) {
        project.edit(...edits);
        const result = await run("--baseline out/known.json --out out/gate");
        expect.soft(result.status, `${edits}: ${result.text}`).toBe(status);
        expect.soft(outcomeIn("out/gate"), `${edits}`).toMatchObject([{ verdict: "violation" }]);
      }
    });

    it("--baseline: a second bug of the same check does not hide behind the known one", async () => {
      await saveRegression();
      project.edit("forgets", "drops");
      const { status, text } = await run("--baseline out/known.json --out out/gate");
      expect([1, 3], text).toContain(status);
    });

    if (name === "http-service") {
      it("--baseline: a known slow row of a service passes, and fails when it is much slower", async () => {
        const gate = "--baseline out/rows.json --out out/rows";
        project.edit("slow");
        expectStatus(await run(`${gate} --update-baseline`), 0);
        expect(project.read("out/rows.json")).toMatch(/"db:kill": *\{[^}]*"requests-resume"/);
        project.edit("slow", "harmless");
        expectStatus(await run(gate), 0);
        project.edit("slower");
        const worse = await run(gate);
        expectStatus(worse, 1);
        expect(worse.text).toMatch(/requests-resume was .* in the row "db: is killed/);
      });

      it("reports: no file has the URL's secrets", async () => {
        project.edit("forgets");
        const { text } = await failed();
        const entries = readdirSync(join(project.folder, "out/broken"), { recursive: true, withFileTypes: true });
        const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
        const secret = new RegExp(`made-up-|${btoa("ann:made-up-password")}`);
        expect(text).toContain("token=$QUERY_SECRET");
        expect(text).not.toMatch(secret);
        expect(files.filter((file) => secret.test(readFileSync(file, "utf8")))).toEqual([]);
      });
    }

    it("--changed: an edit of each input selects the scenario, and an unrelated one does not", async () => {
      /** The last of many shards has no seed, so the command only selects. */
      async function selection(options = ""): Promise<string> {
        const { text } = await run(`--changed --shard 9/9 --out out/changed${options}`);
        project.reset();
        return text;
      }
      // A reason is printed only if no change was seen.
      const selected =
        kind.unknownSources === unknownImages ? /^(?!.*runs because).*running 1 of 1 scenario/s : "running 1 of 1 scenario";
      project.write("NOTES.md", "");
      expect.soft(await selection()).toContain(kind.unknownSources ?? "no scenario is affected");
      for (const file of [scenarioFile, "package-lock.json", kind.edited[0], ...Object.keys(kind.files)]) {
        appendFileSync(join(project.folder, file), "\n");
        expect.soft(await selection(), `${file} edited`).toMatch(selected);
      }
      for (const [file, text] of Object.entries(kind.added ?? {})) {
        project.write(file, text);
        expect.soft(await selection(), `${file} added`).toMatch(selected);
      }
      for (const file of kind.deleted ?? []) {
        rmSync(join(project.folder, file));
        expect.soft(await selection(), `${file} deleted`).toMatch(selected);
      }
      project.write("known.json", baselineText([]));
      expect.soft(await selection(" --baseline known.json"), "the baseline").toMatch(selected);
    });

    it("--last-failed: only the scenario that failed runs", async () => {
      project.edit("forgets");
      await failed();
      project.write("out/last/summary.json", project.read("out/broken/summary.json"));
      expectStatus(await project.seedquake(`run --last-failed ${quick} --bail --out out/last`), 1);
      expect(project.campaignsIn("out/last")).toMatchObject([{ scenario: { name: "store" } }]);
    });

    it("merge: two shards give the result of one command", async () => {
      project.edit("forgets");
      await failed();
      await firstShard();
      await run(`${whole} --shard 2/2 --out out/2`);
      for (const shard of ["out/1", "out/2"]) expect(outcomeIn(shard)[0]!.runs).toBeGreaterThan(0);
      expectStatus(await project.seedquake("merge out/1 out/2 --workers 1 --shrink none --out out/merged"), 1);
      expect(outcomeIn("out/merged")).toEqual(outcomeIn("out/broken"));
    });

    it("--resume: the result is that of one command, and an edit in between is refused", async () => {
      project.edit("forgets");
      await failed();
      await firstShard();
      // This is the journal of a command that was killed before its last run.
      const journal = project.read("out/1/journal.jsonl").replace(/"shard":\{.*?\},/, "");
      project.write("out/resumed/journal.jsonl", journal);
      expectStatus(await run(`${whole} --resume --out out/resumed`), 1);
      expect(outcomeIn("out/resumed")).toEqual(outcomeIn("out/broken"));
      project.write("out/resumed/journal.jsonl", journal);
      project.edit();
      const refused = await run(`${whole} --resume --out out/resumed`);
      expect(refused.status, refused.text).toBeGreaterThan(1);
      expect(refused.text).toContain(kind.edited[0]);
    });
  });
}
