import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { workloads } from "../../workloads/index.ts";
import { choicesOf } from "../../worlds/run-choices.ts";
import { asExplicit } from "../explicit.ts";
import { loadScenario, loadScenarios } from "../load.ts";
import { loadSavedRun, savedRunOf } from "../saved-runs.ts";
import { formatScenario } from "../text/fmt.ts";
import { writeExplicit } from "../text/write.ts";
import { edition, withViolatedCheck } from "./edition.ts";
import { migrateLimits } from "./in-context.ts";
import { migrate } from "./migrate.ts";
import { findOldSpellings } from "./spellings.ts";

const catalogue = { protocols, workloads, faults };
const raft = "protocol: raft\nworkload: { register: { operations: 4, within: 2s } }\n";
const load = (text: string) => loadScenario(text, "x.yaml", catalogue);
const loadAll = (text: string) => loadScenarios(text, "x.yaml", catalogue);

describe("old spellings", () => {
  const old = `# about the file
${raft}promises: [{ never: lost }] # about the key
faults:
  # about the fault
  - &nap { name: nap, crash: any, at: 1s, back-after: 0ms..1s }
  - { name: twice, crash: n1, at: 1s, back-after: 2s }
cases:
  longer: { faults: { nap: { back-after: 3s } }, strategy: failovers }
  again: { faults: [*nap] }
matrix: { mutant: [seed-article, none] }
`;

  it("of a mutant apply to each protocol that shares it", () => {
    const text = "protocol: load-balancer-on-streams\nmutant: seed-article\n";
    expect(findOldSpellings(parse(text)).edits).toEqual([{ path: ["mutant"], value: "never-counts-down" }]);
  });

  it("load as the current ones, and cases keep their names", () => {
    const scenarios = loadAll(old);
    expect(scenarios.map((one) => one.case)).toEqual(["longer.seed-article", "longer.none", "again.seed-article", "again.none"]);
    expect(scenarios[0]).toMatchObject({
      mutant: "commits-without-copies",
      strategy: "reactive",
      faults: [{ for: { minUs: 3_000_000 } }, { for: { minUs: 2_000_000 } }],
    });
    expect(scenarios[2]!.faults[0]!.for).toEqual({ minUs: 0, maxUs: 1_000_000 });
  });

  it("are rewritten by fmt, which keeps the comments and the meaning", () => {
    const tidy = formatScenario(old, "x.yaml");
    expect(tidy).not.toMatch(/promises|back-after|failovers/);
    expect(tidy.match(/# about .*/g)).toEqual(["# about the file", "# about the fault", "# about the key"]);
    const withoutLines = (text: string) => JSON.stringify(loadAll(text), (key, value) => (key === "line" ? 0 : value));
    expect(withoutLines(tidy)).toBe(withoutLines(old));
    expect(formatScenario(tidy, "x.yaml")).toBe(tidy);
  });

  it("have their errors at the line and under the name that the file has", () => {
    expect(() => load(`${raft}faults:\n  - { crash: n1, back-after: soon }`)).toThrow(
      "x.yaml:4:30: faults[0].back-after: expected",
    );
    expect(() => load(`${raft}promises: []\ninvariants: []`)).toThrow(
      '3:1: promises: expected either "invariants" or its former',
    );
  });

  it("include the word of a fault", () => {
    const { data } = migrate({ faults: [{ "delay-goroutine": "any" }] }, { text: "", workloads, system: () => undefined });
    expect(data).toEqual({ faults: [{ "delay-thread": "any" }] });
  });
});

describe("an explicit scenario of an earlier format", () => {
  const pod = { isReplacedAtStop: true };
  const worlds = {
    protocol: undefined,
    node: { runs: "app", nodeJsRoles: ["api"] },
    docker: { hasCompleteServers: true, hasDockerContainers: true },
    pods: {
      hasCompleteServers: true,
      nodeNames: new Map([["web", ["web-0", "web-1"]]]),
      containers: new Map([
        ["web-0", pod],
        ["web-1", { ...pod, isAutoscaled: true }],
      ]),
    },
  };
  const migrated = (kind: keyof typeof worlds, keys: object) =>
    migrate({ seed: 1, ...keys }, { text: "", workloads, system: () => ({ world: worlds[kind] }) as never }).data as Record<
      string,
      unknown
    >;

  it.each([
    ["protocol", { format: 2 }, { ending: "requests-first" }],
    ["protocol", { format: 3 }, { ending: "quiet-first" }],
    ["protocol", { format: 3, seed: 8 }, { ending: "requests-first" }],
    ["protocol", { format: 1, ending: "quiet-first" }, { ending: "quiet-first" }],
    [
      "protocol",
      { format: 2, workload: { register: { within: "1s" } } },
      { workload: { register: { within: "1s", "final-reads": false } } },
    ],
    ["node", { format: 1, faults: [{ kill: "a", at: "1s" }] }, { faults: [{ kill: "a" }, { disconnect: "a", at: "1s" }] }],
    ["docker", { format: 4 }, { start: "first", "health-checks": "at-start", watch: "short" }],
    ["docker", { format: 5, seed: 28 }, { start: "first", ending: "requests-first" }],
    ["docker", { format: 5, seed: 29 }, { start: "warm", ending: "quiet-first" }],
    ["docker", { format: 8 }, { watch: "long" }],
    [
      "docker",
      { format: 7, faults: [{ terminate: "a" }, { upgrade: "a", grace: "1s" }] },
      { faults: [{ grace: "10s" }, { grace: "1s" }] },
    ],
    ["node", { format: 6, plan: [{ id: "o", f: "go", via: "x" }] }, { plan: [{ id: "o", op: { f: "go", via: "x" } }] }],
    ["node", { format: 7, plan: [{ id: "o", f: "go", via: "x" }] }, { plan: [{ id: "o", via: "x" }] }],
    ["pods", { format: 9, nodes: { web: ["web-0"], db: ["db-0"] } }, { nodes: { web: ["web-0", "web-1"], db: ["db-0"] } }],
  ] as const)("of %s with %j states %j", (kind, keys, expected) => {
    expect(migrated(kind, keys)).toMatchObject(expected);
  });

  it("starts its Node.js servers together up to format 9", () => {
    expect([9, 10].map((format) => migrated("node", { format })["start-offsets"])).toEqual([{}, undefined]);
  });

  it("is not changed in format 12", () => {
    expect(migrated("docker", { format: 12 })).toEqual({ format: 12, seed: 1 });
  });

  it("gets in format 11 the choices that its seed has today, among which each value occurs", () => {
    const seen = new Set<unknown>();
    for (let seed = 4; seed < 60; seed++) {
      const { ending, watch, "health-checks": healthChecks } = migrated("docker", { format: 11, seed });
      expect(choicesOf({ protocol: { world: worlds.docker } } as never, {} as never, seed)).toEqual({
        ending,
        watch,
        healthChecks,
      });
      seen.add(ending).add(watch).add(healthChecks);
    }
    expect(seen.size).toBe(6);
  });

  it("has the check of its first line and no edition, also after fmt", () => {
    const text = `# election safety is violated: two leaders\nseed: 1\nformat: 1\n${raft}plan: []\n`;
    for (const one of [text, formatScenario(text, "x.yaml")]) {
      expect(load(one)).toMatchObject({ violated: "election safety", explicit: { plan: { ending: "requests-first" } } });
      expect(load(one).edition).toBeUndefined();
    }
    expect(load(`# Copyright\r\n\r\n# Our SLA was violated: twice\n${text}# It is violated: too\n`).violated).toBe(
      "election safety",
    );
    expect(load(text.replace(/^#.*/, "# by hand")).violated).toBeUndefined();
  });
});

it("takes writes-resume for requests-resume only in a round trip, and refuses both", () => {
  const problems: string[] = [];
  const migrated = (limits: object, roundTrip?: object) =>
    migrateLimits({ limits } as never, { roundTrip } as never, (_path, code) => void problems.push(code));
  const old = { "writes-resume": "1s" };
  expect([migrated(old), migrated(old, {}), problems]).toEqual([old, { "requests-resume": "1s" }, []]);
  migrated({ ...old, "requests-resume": "2s" }, {});
  expect(problems).toEqual(["either-or"]);
});

it("refuses a newer format", () => {
  expect(() => load(`format: 13\nseed: 1\n${raft}plan: []`)).toThrow("a newer version of seedquake has written this file");
});

it("keeps the edition, the violated check and the ending in a file and in a saved run", () => {
  const scenario = load(raft);
  const plan = { operations: [], faults: [], healAtUs: 0, ending: "requests-first" } as const;
  const explicit = withViolatedCheck(asExplicit(scenario, 1, plan, catalogue), "liveness");
  const expected = { edition, violated: "liveness", explicit: { plan } };
  expect(load(writeExplicit(explicit, catalogue))).toMatchObject(expected);
  expect(loadSavedRun(savedRunOf(explicit, scenario, catalogue), scenario, catalogue)).toMatchObject(expected);
});

it("is the only code that reads the format of a scenario", () => {
  const harness = join(import.meta.dirname, "../..");
  const sources = globSync("**/*.ts", { cwd: harness, ignore: ["**/*.test.ts", "dev/**", "scenario/stored/**"] });
  const holder = "(?:file|written|data|keys|rest|run|scenario|explicit|setup|prepared|world)";
  const reads = new RegExp(
    `\\b${holder}\\??(?:\\.format\\b|\\["format"\\])|\\bformat\\b[^:;]*\\}: (?:ScenarioFile|Scenario|Setup|Prepared)\\b`,
  );
  const readers = sources.filter((path) => reads.test(readFileSync(join(harness, path), "utf8")));
  expect(readers).toEqual([]);
});
