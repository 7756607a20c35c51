/** seedquake mutants in a user's project: its protocols, its scenarios, stored measurements, and rejected input. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type Said, type } from "../../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-mutants-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const empty = join(folder, "empty");
mkdirSync(empty);

/** The project of `seedquake init`, changed so that both mutants are found at once. */
const mirror = readFileSync(join(import.meta.dirname, "..", "init", "template", "scenarios", "mirror.ts"), "utf8").replace(
  "new ReadsAnywhere",
  "new AnswersEarly",
);
const scenario = (protocol: string, more = ""): string => `protocol: ${protocol}
nodes: 3
clients: 1
workload: { register: { operations: 1, within: 20ms, mix: { write: 1 } } }
network: { latency: 1ms..10ms }
faults: [{ crash: any, every: 10ms..20ms, for: 5ms }]
settle: 2s
check: [linearizable, invariants]
${more}`;
const files: Readonly<Record<string, string>> = {
  "scenarios/mirror.ts": mirror,
  "scenarios/mirror.yaml": scenario(
    "./mirror.ts",
    "runs: 5\ncases:\n  right: { expect: valid }\n  early: { mutant: answers-early, expect: { violation: any, within: 5 runs } }\n",
  ),
  // Another scenario of the same protocol, with a different name.
  "scenarios/other.yaml": scenario("./mirror.ts", "runs: 3\n"),
  "more/early.ts": mirror.replace("return 0;", "return 1;"),
  "more/early.yaml": scenario("./early.ts", "runs: 20\n"),
  "more/needy.ts": mirror.replace('name: "answers-early",', '$& needs: { scenario: "absent.yaml", why: "it is rare" },'),
  "more/needy.yaml": scenario("./needy.ts", "runs: 4\n"),
  "more/bare.ts": mirror.replace(/mutants: \[[\s\S]*\n {2}\],/, "mutants: [],"),
  "more/bare.yaml": scenario("./bare.ts", "runs: 4\n"),
  "more/plan.yaml": `format: 1
protocol: ../scenarios/mirror.ts
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 200ms, timeout: 1s }
workload: { register: { operations: 1, within: 600ms, mix: { read: 3, write: 2 } } }
network: { latency: 5ms }
settle: 2s
seed: 1
heal: 600ms
faults: []
plan: [{ id: o1, client: c1, at: 100ms, f: read }]
`,
  "more/here.ts": 'export const selector = { states: "n1", track: () => ({ now: () => ["n1"] }) };',
  "more/here.yaml": scenario("../scenarios/mirror.ts", "runs: 4\n").replace("crash: any", "crash: ./here.ts"),
};
for (const [path, text] of Object.entries(files)) {
  mkdirSync(join(folder, path, ".."), { recursive: true });
  writeFileSync(join(folder, path), text);
}

const mutants = (...args: string[]): Promise<Said> => type(folder, "mutants", ...args, "--workers", "1");
const kept = (out = "reports"): unknown => {
  const path = join(folder, out, "mutants.json");
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as { protocols: unknown }).protocols : [];
};
const measured = {
  ...{ protocol: "./scenarios/mirror.ts", mutants: 2, found: 2, medianRuns: expect.any(Number), within: 5_000 },
  on: { files: expect.any(Array), code: expect.stringMatching(/^[0-9a-f]{64}$/) },
};

describe("the mutants of a user's protocol", () => {
  it("are found by the scenario with the protocol's name, and later passing suites report that", async () => {
    const { status, out, err } = await mutants("./scenarios/mirror.ts", "--slice");
    expect([status, err]).toEqual([0, ""]);
    const [right, head, early, anywhere, ...rest] = out.split("\n");
    expect(right).toMatch(/^mirror: .* 5 runs of mirror\.right \(scenarios\/mirror\.yaml\) from seed 1$/);
    expect(head).toMatch(/^mutant +id +runs to find/);
    expect(early).toMatch(/^mirror answers-early +\d+ +acknowledged is everywhere +3 /);
    expect(anywhere).toMatch(/^mirror reads-anywhere +\d+ +acknowledged is everywhere +3 /);
    expect(rest.join("\n")).toMatch(/^\n2 of 2 mutants found; median /);
    expect(kept()).toEqual([measured]);
    const green = async (): Promise<string> => (await type(folder, "run", "scenarios/other.yaml", "--workers", "1")).out;
    expect(await green()).toMatch(/ 2 of 2 /);
    // Changed code has no measurement until it is measured again.
    writeFileSync(join(folder, "scenarios", "mirror.ts"), `${mirror}\n`);
    expect(await green()).not.toMatch(/ 2 of 2 /);
    writeFileSync(join(folder, "scenarios", "mirror.ts"), mirror);
    expect(await green()).toMatch(/ 2 of 2 /);
  });

  it("all run by default; a subset does not count as a measurement of the protocol", async () => {
    const { status, out } = await mutants("--mutants", "mirror/answers-early", "--no-shrink", "--out", "part");
    expect([status, out.split("\n").filter((line) => line.startsWith("mirror"))]).toEqual([
      0,
      [expect.stringContaining("mirror.right (scenarios/mirror.yaml)"), expect.stringContaining("answers-early")],
    ]);
    expect(kept("part")).toEqual([]);
  });

  it("do without the scenario that they need under --general, and are not shrunk under --no-shrink", async () => {
    const args = ["more/needy.ts", "--scenarios", "more", "--out", "needy", "--no-shrink"];
    expect((await mutants(...args)).err).toContain("absent.yaml");
    const { status, out } = await mutants(...args, "--general");
    expect([status, out]).toEqual([0, expect.stringContaining("2 of 2 mutants found")]);
    expect(out).toMatch(/answers-early +\d+ +acknowledged is everywhere .* -$/m);
  });

  it("are reported for the named scenario, if one is given", async () => {
    expect((await mutants("scenarios/other.yaml", "--no-shrink", "--out", "other")).status).toBe(0);
    expect(kept("other")).toEqual([{ ...measured, scenario: "other" }]);
  });

  it("are compared; measurements stay valid until the code changes", async () => {
    const compare = (): Promise<Said> =>
      mutants("scenarios/mirror.yaml", "--compare", "--campaigns", "2", "--strategies", "random", "--mutants", "answers-early");
    const first = await compare();
    expect(first.status).toBe(0);
    expect(first.out).toMatch(/\| mirror answers-early \| \d+ \/ \d+ \(\d\.\d\d s\) \| acknowledged is everywhere \| 3 nodes, /);
    expect(existsSync(join(folder, "reports", "compare", "plot.svg"))).toBe(true);
    const before = /^.*: 2 campaigns .*cells\.jsonl.* 0 /m;
    expect(first.out).not.toMatch(before);
    expect((await compare()).out).toMatch(before);
    writeFileSync(join(folder, "scenarios", "mirror.ts"), mirror.replace("version + 1", "version + 2"));
    expect((await compare()).out).not.toMatch(/^.*cells\.jsonl/m);
    writeFileSync(join(folder, "scenarios", "mirror.ts"), mirror);
  });
});

describe("no table", () => {
  it("is printed if the correct protocol fails: the violation is reported", async () => {
    const { status, out } = await mutants("./more/early.ts", "--out", "early");
    expect(status).toBe(1);
    expect(out).toMatch(
      /^no table: more\/early .* Seed \d violates acknowledged is everywhere: .+\nnpx seedquake replay more\/early\.yaml --seed \d\n$/,
    );
    expect(kept("early")).toEqual([]);
  });

  it.each([
    ["more/bare.yaml", "no-wrong-variants", "more/bare.ts"],
    ["./more/here.ts", "whose-scenario", "more/here.yaml"],
    ["paxoz", "whose-scenario", "scenarios/"],
    ["raft", "whose-scenario", "scenarios/raft-harsh.yaml"],
    ["primary-backup", "no-wrong-variants", "`seedquake mutate "],
    // A plan that is written out has a single run.
    ["more/plan.yaml", "seed-needed", "found an explicit one"],
  ])("is printed for %s", async (what, code, named) => {
    const { status, out, err, codes } = await mutants(what);
    expect([status, out, codes, err]).toEqual([2, "", [code], expect.stringContaining(named)]);
    expect(err.startsWith(`${what}: `)).toBe(true);
  });

  it("is printed in a folder without scenarios", async () => {
    expect(await type(empty, "mutants")).toMatchObject({ status: 2, codes: ["no-wrong-variants"] });
  });
});
