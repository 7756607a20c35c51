/** seedquake mutate end to end: the score, its files, --at-least, resuming, and the cases without a score. */

import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { processOf, type Said, type } from "../../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-mutate-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const scenario = (more = ""): string => `protocol: abd-register
nodes: 3
clients: 2
workload: { register: { operations: 16, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ crash: any, between: persists, every: 100ms..200ms, for: 5ms..20ms }]
check: [linearizable, invariants]
runs: 3
${more}`;
mkdirSync(join(folder, "scenarios"));
writeFileSync(join(folder, "scenarios", "abd-register-harsh.yaml"), scenario());
writeFileSync(
  join(folder, "wrong.yaml"),
  scenario("mutant: never-syncs\nexpect: { violation: any, within: 50 runs }\n").replace("runs: 3", "runs: 50"),
);
writeFileSync(join(folder, "idle.yaml"), scenario("reach: [majority only after asking again]\n").replace(/faults.*\n/, ""));

const one = ["--workers", "1"];
const mutate = (...args: string[]): Promise<Said> => type(folder, "mutate", ...args, ...one);
const scoreOf = (reports: string): string => join(folder, reports, "abd-register-harsh-mutate", "score.json");
interface Scored {
  complete: boolean;
  readonly score: { readonly caught: number; readonly of: number };
  mutations: { id: string; outcome: string; readonly by?: { readonly seed: number } }[];
  timing?: unknown;
}
function read(reports: string): Scored {
  const { timing: _wall, ...score } = JSON.parse(readFileSync(scoreOf(reports), "utf8")) as Scored;
  return score;
}

describe("seedquake mutate", () => {
  let said: Said;
  beforeAll(async () => {
    said = await mutate("abd-register");
  });

  it("reports the score, each survivor by file and line, and the code that no run reached", () => {
    expect([said.status, said.err]).toEqual([0, ""]);
    expect(said.out).toMatch(/^abd-register-harsh passes 3 runs from seed 1; trying \d+ mutations with up to 3 runs each\n/);
    expect(said.out).toMatch(/the scenario catches \d+ of \d+ mutations, [\d.]+%/);
    expect(said.out).toMatch(/ {2}the \S+.* at \S*abd-register\/abd\.[jt]s:\d+ can be removed and no check fails\n/);
    expect(said.out).toMatch(/never executed\n {2}\S*abd\.[jt]s:\d+\n/);
    expect(readFileSync(join(folder, "reports", "abd-register-harsh-mutate", "score.md"), "utf8")).toContain("## Survivors");
    // A green suite in the same folder says so from then on.
    const kept = JSON.parse(readFileSync(join(folder, "reports", "mutants.json"), "utf8")) as { readonly scenarios: unknown };
    expect(kept.scenarios).toMatchObject([
      { scenario: "abd-register-harsh", caught: read("reports").score.caught, of: read("reports").score.of },
    ]);
  });

  it("gives the same result in another process, with other workers", () => {
    const args = ["mutate", "scenarios/abd-register-harsh.yaml", "--workers", "2", "--out", "others", "--json"];
    const other = processOf(folder, args);
    expect(other.status).toBe(0);
    expect(read("others")).toEqual(read("reports"));
    expect(JSON.parse(other.out)).toMatchObject(read("others"));
  });

  it("resumes after an interruption with its results so far, and fails below the required score", async () => {
    const whole = read("reports");
    const half = { ...whole, complete: false, mutations: whole.mutations.slice(0, 5) };
    const [first, ...others] = half.mutations as [Scored["mutations"][number]];
    // Finished mutations are not run again, so even a wrong stored result is kept.
    const marked = { ...half, mutations: [{ ...first, id: first.id, outcome: "unreached" }, ...others] };
    writeFileSync(scoreOf("reports"), JSON.stringify(marked));
    const again = await mutate("abd-register", "--at-least", "100%");
    expect(again.status).toBe(1);
    expect(again.err).toMatch(/^the scenario catches \d+ of \d+ mutations, [\d.]+%.*, but --at-least requires 100%\n$/);
    expect(again.out).toContain("continuing an interrupted score: 5 mutations are done\n");
    expect(read("reports").mutations.map(({ id, outcome }) => `${id} ${outcome}`)).toEqual(
      whole.mutations.map(({ id, outcome }, i) => `${id} ${i === 0 ? "unreached" : outcome}`),
    );
  });

  it("resumes from the journal of a killed command, without the lines that are cut off or of other conditions", async () => {
    const { key, mutations } = JSON.parse(readFileSync(scoreOf("others"), "utf8")) as Scored & { key: string };
    const [first, second] = mutations.map((outcome) => ({ ...outcome, outcome: "unreached" }));
    const journal = join(scoreOf("others"), "..", "outcomes.jsonl");
    const lines = [JSON.stringify({ ...first, under: key }), JSON.stringify({ ...second, under: "other" }), '{"id":'];
    writeFileSync(journal, lines.join("\n"));
    expect((await mutate("abd-register", "--out", "others")).out).toContain("an interrupted score: 1 mutations are done\n");
    expect(read("others").mutations).toEqual([first, ...mutations.slice(1)]);
    expect(existsSync(journal)).toBe(false);
  });

  it("replays a caught mutation of an app, and writes its report", async () => {
    cpSync(join(import.meta.dirname, "../../../scenarios/apps/counter"), join(folder, "scenarios/c"), { recursive: true });
    const lines = readFileSync(join(folder, "scenarios/c/synced-server.ts"), "utf8").split("\n");
    const id = `no-sync@c/synced-server.ts:${lines.findIndex((line) => line.includes("written.sync()")) + 1}`;
    const args = ["replay", "scenarios/c/counter.yaml", "--case", "synced", "--seed", "4", "--mutation", id];
    const { status, out, err } = await type(folder, ...args);
    expect([status, err]).toEqual([1, ""]);
    expect(existsSync(join(folder, /^report +(.*)$/m.exec(out)![1]!))).toBe(true);
  });

  it("replays a caught mutation by its id", async () => {
    const { id, by } = read("reports").mutations.find(
      (mutation) => mutation.outcome === "caught" && mutation.id.startsWith("no-"),
    )!;
    const replay = await type(folder, "replay", "scenarios/abd-register-harsh.yaml", "--seed", `${by!.seed}`, "--mutation", id);
    expect(replay.status).toBe(1);
    expect(replay.out).toContain("is violated");
    const moved = id.replace(/\d+$/, "9999");
    const unreached = await type(folder, "replay", "scenarios/abd-register-harsh.yaml", "--seed", "1", "--mutation", moved);
    expect([unreached.status, unreached.err]).toEqual([3, expect.stringMatching(/^--mutation no-\S+:9999: /)]);
    const none = await type(folder, "replay", "scenarios/abd-register-harsh.yaml", "--seed", "1", "--mutation", "no-sink");
    expect(none).toMatchObject({ status: 2, codes: ["mutation-id"], err: expect.stringMatching(/^--mutation no-sink: /) });
  });
});

describe("no score", () => {
  it("is given if the unmutated protocol fails: the violation is reported", async () => {
    const { status, out } = await mutate("wrong.yaml");
    expect(status).toBe(1);
    expect(out).toMatch(/^no score: wrong .* Seed \d+ violates [\w ]+: .+\nnpx seedquake replay wrong\.yaml --seed \d+\n$/);
    expect(existsSync(join(folder, "reports", "wrong-mutate"))).toBe(false);
  });

  it("is given where the scenario proves nothing", async () => {
    const { status, out } = await mutate("idle.yaml");
    expect([status, out]).toEqual([3, expect.stringMatching(/^no score: idle .*"majority only after asking again"/)]);
  });

  it("is given for an argument that is neither a scenario nor a protocol", async () => {
    expect(await mutate("paxoz")).toMatchObject({ status: 2, codes: ["whose-scenario"] });
    expect(await mutate("abd-register", "--at-least", "many")).toMatchObject({ status: 2, codes: ["option-value"] });
  });
});
