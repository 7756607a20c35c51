/** The entries of the corpus, its file of results, and the figures that are computed from that. */

import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, normalize } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readPage } from "../../testing/transcripts.ts";
import { aliases, bugsOfAlias } from "./aliases.ts";
import { type Bug, readBugs, selectBugs } from "./bugs.ts";
import { parseCommandLine } from "./options.ts";
import { editionLabel, openMisses, withTables } from "./page.ts";
import { recordedResults } from "./paths.ts";
import { scenarioOf, sourcesOf } from "./project.ts";
import { appendPart, emptyResult, type Result, readResults } from "./results.ts";
import { standingOf } from "./standing.ts";
import { comparisonTable, medianRatio, ratioOf } from "./tables.ts";

const bugs = readBugs();
const named = (name: string): Bug => bugs.find((bug) => bug.name === name)!;
const namesOf = (some: readonly Bug[]): string[] => some.map(({ name }) => name);

function resultOf(bug: string, label: string, failing: number, seconds = 60): Result {
  const empty = emptyResult({ bug, label, release: "faulty", build: "a", project: "b", args: [], firstSeed: 1 });
  const found = Array.from({ length: failing }, (_, index) => ({ seed: index + 1, seconds: 5 }));
  return { ...empty, runs: 100, seconds, found };
}

describe("the entries", () => {
  it("have scenarios whose app files or programs exist", () => {
    for (const bug of bugs) {
      const kinds = (["general", "aimed"] as const).filter((kind) => bug[kind] !== undefined);
      expect(kinds, bug.name).not.toEqual([]);
      const files = [...sourcesOf(bug.system).keys()];
      for (const kind of kinds) {
        const { app, program } = scenarioOf(bug, "faulty", kind);
        expect(files, bug.name).toContain(normalize(String(app ?? `${program}/main.go`)));
      }
    }
  });

  it("list no faults in a general scenario, except for two bugs of NATS", () => {
    const listing = bugs.filter((bug) => bug.general && String(scenarioOf(bug, "faulty", "general")["faults"]) !== "tolerated");
    expect(namesOf(listing)).toEqual(["nats-6888", "nats-7567"]);
  });

  it("that are set aside are selected only on request", () => {
    expect(namesOf(selectBugs(bugs, ["raft"], "exclude"))).toEqual(["raft-local-read", "raft-replaced-entry"]);
    expect(selectBugs(bugs, ["raft"], "only")).toHaveLength(4);
    expect(selectBugs(bugs, ["raft"], "include")).toHaveLength(6);
    expect(selectBugs(bugs, ["raft-late-sync"], "exclude")).toMatchObject([{ setAside: true }]);
    expect(() => selectBugs(bugs, ["rafts"], "exclude")).toThrow('found "rafts"');
  });

  it("of a population are the bugs that its server has", () => {
    const listed = bugs.filter(({ tier }) => tier === "population");
    expect(listed).not.toEqual([]);
    for (const system of new Set(listed.map((bug) => bug.system))) {
      const source = sourcesOf(system).get("server.c")!;
      const marked = new Set(source.match(/(?<=\b(?:pick|slips)\(\s*")[^"]+/g));
      expect(new Set(listed.flatMap((bug) => (bug.system === system ? bug.goal : []))), system).toEqual(marked);
    }
  });

  it("are selected by the arguments of the aliases", () => {
    expect(Object.keys(aliases).map((alias) => bugsOfAlias(alias, []).length)).toEqual([4, 10, 6]);
    expect(namesOf(bugsOfAlias("bench:servers", ["3.5.17", "7567"]))).toEqual(["etcd-19179", "nats-7567"]);
    expect(namesOf(bugsOfAlias("bench:etcd", ["3.5.4", "3.5.9"]))).toEqual(["etcd-14370", "etcd-3-5-9"]);
  });
});

describe("an entry", () => {
  const saved = named("torn-commit");
  /** No folder has its counterexample. */
  const aimed = { ...saved, name: "only-aimed" };
  const unproven = { ...aimed, aimed: undefined };

  it("counts with a counterexample or an aimed scenario that has its general driver", () => {
    expect(standingOf({ ...saved, aimed: undefined })).toEqual({ counts: true, proof: "counterexample" });
    expect(standingOf(aimed)).toEqual({ counts: true, proof: "aimed scenario" });
  });

  it.each([{ app: "./engine.app.ts" }, { env: { STORE: "pages" } }, { workload: { records: {} } }])(
    "is refused if its general driver differs from both by %j",
    (change) => {
      expect(() => standingOf({ ...saved, general: { ...saved.general, ...change } })).toThrow("expected an aimed scenario");
    },
  );

  it("has exactly one reason if it does not count, and none if it does", () => {
    expect(standingOf({ ...unproven, unreachable: "a" })).toEqual({ counts: false, status: "unreachable", reason: "a" });
    expect(standingOf({ ...unproven, notShown: "b" })).toEqual({ counts: false, status: "not yet shown", reason: "b" });
    expect(() => standingOf({ ...unproven, unreachable: "a", notShown: "b" })).toThrow("give the reason after either");
    expect(() => standingOf({ ...saved, notShown: "b" })).toThrow("so it counts");
  });
});

it.each(["--seconds=0", "--minutes=soon", "--runs=1.5", "--set-aside=yes"])("refuses %s", (option) => {
  expect(() => parseCommandLine(["search", option])).toThrow(/^expected .* after --/);
});

describe("results", () => {
  it("add up within one search, and not across builds", () => {
    const folder = mkdtempSync(join(tmpdir(), "results-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "results.jsonl");
    appendPart(file, resultOf("torn-commit", "new", 0));
    appendPart(file, { ...resultOf("torn-commit", "new", 0), build: "other" });
    appendPart(file, resultOf("torn-commit", "new", 1));
    expect(readResults(file)).toMatchObject([{ runs: 200, seconds: 120, found: [{ seconds: 65 }] }, { runs: 100 }]);
    appendFileSync(file, '{"bug":');
    expect(() => readResults(file)).toThrow(`${file}:4: expected a result`);
  });

  it.each([
    { before: 2, after: 3, ratio: 3 },
    { before: 0, after: 3, ratio: 12 },
    { before: 4, after: 0, ratio: 0.25 },
    { before: 0, after: 0, ratio: 1 },
  ])("give $ratio for $before failing runs, and then $after in half the time", ({ before, after, ratio }) => {
    expect(ratioOf(resultOf("a", "old", before), resultOf("a", "new", after, 30))).toBeCloseTo(ratio);
  });

  it("have a median that favours neither build", () => {
    expect(medianRatio([10, 2, 3])).toBe(3);
    expect(medianRatio([4, 0.25])).toBe(1);
  });

  it("have a geometric mean over the bugs that either build finds", () => {
    const counts = { "torn-commit": [1, 8], "before-sync": [0, 1], "crash-in-repair": [0, 0] };
    const results = Object.entries(counts).flatMap(([bug, [old, now]]) => [
      resultOf(bug, "old", old!),
      resultOf(bug, "new", now!),
    ]);
    expect(comparisonTable(bugs, results, ["old", "new"])).toContain("geometric mean is **4.0** over the 2 that either found");
  });

  it("are compared separately for the bugs that are set aside, and name a lost bug", () => {
    const old = [resultOf("torn-commit", "old", 2), resultOf("raft-late-sync", "old", 1)];
    const now = [resultOf("torn-commit", "new", 8), resultOf("raft-late-sync", "new", 0)];
    const text = comparisonTable(bugs, [...old, ...now], ["old", "new"]);
    expect(text).toContain("Used for tuning: the median ratio is **4.0** over 1 bug");
    expect(text).toMatch(/Set aside: the median ratio is \*\*0.5\*\*.*\n.*\n.*Lost: raft-late-sync/);
    expect(() => comparisonTable(bugs, [...old, { ...now[0]!, project: "c" }], ["old", "new"])).toThrow("torn-commit changed");
  });

  it("are what the manual shows", () => {
    const page = readPage("docs/internals/corpus.md");
    expect(withTables(page, bugs, readResults(recordedResults))).toBe(page);
  });

  const uncounted: Bug = { ...named("redis-8347"), name: "unproven", aimed: undefined, setAside: true, notShown: "no run" };
  const some = [...["torn-commit", "raft-late-sync", "redis-8347", "goleveldb", "galera"].map(named), uncounted];
  const searches = [
    ...["torn-commit", "raft-late-sync", "unproven"].map((name) => resultOf(name, "edition 1", 0)),
    ...["torn-commit", "redis-8347", "goleveldb"].map((name) => resultOf(name, editionLabel, 8)),
  ];

  it("show the latest search for each bug by its origin, and the entries that do not count apart", () => {
    const text = withTables("<!-- results: begin -->\n<!-- results: end -->", some, searches);
    expect(text).toContain("| Published by others | 1 of 1 | **0 of 1** | 0 |");
    expect(text).toContain("| Planted | 1 of 1 | **0 of 1** | 0 |");
    expect(text).toContain("| Discovered by seedquake | 0 of 0 | **1 of 1** | 1 |");
    expect(text).toContain("Found: `torn-commit`.");
    expect(text).toContain("| `raft-late-sync` (set aside) | 100 runs, 60 s | 1 |");
    expect(text.split("### Entries that do not count")[1]!.match(/^\| `.*/gm)).toEqual([
      "| `unproven` (set aside) | published | missed in 60 s | not yet shown: no run |",
    ]);
  });

  it("leave open the bugs that count, and were missed or not searched", () => {
    expect(namesOf(openMisses(some, searches))).toEqual(["raft-late-sync", "galera"]);
  });
});
