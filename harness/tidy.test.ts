/** Rules for the source tree: allowed imports, banned calls, and an opening comment in every file. */

import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "..");

interface Source {
  readonly path: string;
  readonly lines: readonly string[];
  readonly imports: readonly string[];
}

function sources(folder: string): Source[] {
  return readdirSync(join(root, folder), { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
    .map((entry) => {
      const file = join(entry.parentPath, entry.name);
      const text = readFileSync(file, "utf8");
      const imports = [
        ...text.matchAll(/^(?:import|export)\b[^;]*?\bfrom "([^"]+)";/gms),
        ...text.matchAll(/\bimport\("([^"]+)"\)/g),
      ].map(([, from]) => (from!.startsWith(".") ? relative(root, join(dirname(file), from!)).replaceAll("\\", "/") : from!));
      return { path: relative(root, file).replaceAll("\\", "/"), lines: text.split("\n"), imports };
    })
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

const isTest = ({ path }: Source): boolean => path.endsWith(".test.ts") || path.includes("/testing/");
/** This file spells out what it looks for. */
const notItself = ({ path }: Source): boolean => path !== "harness/tidy.test.ts";
const harness = sources("harness");
const protocols = sources("protocols");
const shipped = [...harness, ...protocols].filter((source) => !isTest(source));

/** The layers that bundle and run users' programs, and so work with files, processes and real time. */
const hosting = [
  "hosts/common",
  "hosts/clients",
  "hosts/machine",
  "hosts/syscalls",
  "hosts/executables",
  "hosts/images",
  "hosts/go",
  "hosts/nodejs",
  "hosts/browser",
  "hosts/wasi",
  "hosts/simulated-databases",
  "hosts/apps",
  "hosts/containers",
  "hosts/live",
  "hosts/maelstrom",
];

/** Everything at the top of harness/ and of harness/hosts/, from the lowest layer to the highest. Each may import only those before it. */
const layers = [
  "codes.ts",
  "protocol",
  "protocol.ts",
  "text",
  "observations",
  "sim",
  "check",
  "faults",
  "alerts",
  "workloads",
  "worlds",
  "planner",
  "scenario",
  "run",
  ...hosting,
  "project",
  "campaign",
  "report",
  "web",
  "registry.ts",
  "worker.ts",
  "cli",
  "index.ts",
  "cli.ts",
  "vitest.ts",
  "dev",
];

/** The layer of a path such as "harness/sim/cluster.ts" or "harness/hosts/go/build.ts". */
const layerOf = (path: string): string => /^[^/]+\/((?:hosts\/)?[^/]+)/.exec(path)![1]!;

/** The path from a seed to its report. These files get what differs between the kinds of system from a `kinds.ts`. */
const mainPath = [
  ...["planner/index", "run/plans", "run/simulate", "run/judge", "run/verdict", "run/traced", "run/failure/failure"],
  ...["run/metrics/metrics", "campaign/totals", "campaign/shrink-failures", "campaign/notes", "report/cause/cause"],
  ...["campaign/loop", "campaign/batches", "campaign/seed-queue", "campaign/executors/task-runner"],
  ...["campaign/executors/seed-loop", "report/cause/index"],
].map((name) => `harness/${name}.ts`);

/**
 * By layer: the files outside `servers/` that may import from such a folder or from hosts/. Before you add one, see whether its
 * layer's `kinds.ts` can supply the function.
 */
const knowServers: Readonly<Record<string, string>> = {
  sim: `cluster contract/write-order faultable-cluster model/fault-target model/trace node/context node/context-disk
    node/crashes node/disk node/effect-runner node/handler-calls node/lifecycle model/finding-id node/node parts`,
  check: "checkers/recording",
  faults: "fault index rolling-restart upgrade",
  alerts: "monitoring/monitor",
  workloads: "index requests run-driver",
  worlds: `create-cluster final-requests last-reads purpose recording scenario schedule-faults simulation
    upgrades/rollouts world drivers/driven-run drivers/reactive drivers/script`,
  planner: "common/context strategies/long-outage variations",
  scenario: `docs/json-schema docs/reference explicit implied-allowances judge load outline schema strategies text/write user-files
    values/tolerated-kinds values/versions`,
  run: `alerts failure/reproduce failure/necessity failure/shrink/leaps failure/shrink/lists failure/shrink/shrink
    failure/shrink/simpler failure/shrink/times failure/signature failure/identity kinds metrics/figures
    metrics/holders metrics/kinds prepare reruns reruns/caches run secrets`,
  project: "inputs secret-variables start-check user-bundle user-modules",
  campaign: `campaign dispatch executors/executor executors/pool executors/tasks executors/this-thread
    executors/worker expectation baseline/collect/remeasure baseline/figures journal/merge journal/slices
    journal/writer kinds queue/checkout queue/messages requests rules/checks rules/faults rules/outcomes
    suite tally tested unfinished-runs verdict`,
  report: `cause/faults/steps cause/headline cause/kinds cause/stall/index cause/stall/suspect
    failure/log failure/story html/logs-part html/model html/run-page html/suite-page page/run/views page/suite/suite
    reported-run reporters/console reporters/console-pass reporters/console-tested reporters/markdown
    reporters/summary reporters/summary-schema words/events write`,
};

/** What runs or judges. Reports draw findings, and take only types from these. */
const runsOrJudges =
  /^harness\/(?:worlds\/(?!scenario\.ts)|sim\/|check\/(?:checkers|index|linearizable|judge-recorded|search|closed-forms)\b|run\/(?:simulate|prepare|judge)\.)/;

/** The browser code of the HTML reports. It may use the DOM, but nothing that is banned elsewhere. */
const browser = "report/page/";

/** The files that may use the outside world, each with its reason. */
const doors: Readonly<Record<string, string>> = {
  // With harness/cli/, the files of its commands.
  "harness/cli.ts": "process and terminal",
  "harness/vitest.ts": "vitest's own",
  "harness/campaign/executors/memory.ts": "the limits of the process",
  "harness/campaign/executors/pool.ts": "threads",
  "harness/campaign/run-campaign.ts": "time-outs of campaigns",
  "harness/campaign/unfinished-runs.ts": "waits for threads",
  "harness/campaign/batches.ts": "when a journal is written",
  "harness/campaign/clock.ts": "time-outs of campaigns",
  "harness/campaign/shrink-failures.ts": "the time limit of shrinking",
  "harness/campaign/loop.ts": "time-outs of campaigns",
  "harness/campaign/suite.ts": "time-outs of suites",
  "harness/campaign/tally.ts": "waits for threads",
  "harness/campaign/findings/analyses.ts": "waits for threads",
  "harness/campaign/findings/saved-runs.ts": "waits for threads",
  "harness/campaign/queue/checkout.ts": "files",
  "harness/campaign/queue/connection.ts": "the network",
  "harness/campaign/queue/coordinator.ts": "the network",
  "harness/campaign/queue/worker.ts": "the network",
  "harness/campaign/in-turn.ts": "waits for campaigns",
  "harness/campaign/executors/executor.ts": "waits for tasks",
  "harness/campaign/executors/open.ts": "waits for tasks",
  "harness/campaign/simulation-costs.ts": "waits for tasks",
  "harness/campaign/executors/this-thread.ts": "macrotasks",
  "harness/campaign/executors/threads.ts": "threads",
  "harness/campaign/executors/worker.ts": "threads",
  "harness/project/servers/platform-apps.ts": "files",
  "harness/project/servers/saved-passwords.ts": "files",
  "harness/web/api/documents.ts": "files",
  "harness/project/git-export.ts": "git",
  "harness/project/old-versions.ts": "files",
  "harness/project/shared-packages.ts": "files",
  "harness/project/load.ts": "files",
  "harness/project/write-file.ts": "files",
  "harness/project/secret-references.ts": "files",
  "harness/project/output-mask.ts": "the environment and the working directory",
  "harness/project/secret-variables.ts": "the environment and the working directory",
  "harness/text/masked-values.ts": "a test for UTF-8",
  "harness/text/secret-bytes.ts": "decompression",
  "harness/project/places.ts": "the working directory",
  "harness/project/supporting-files.ts": "files",
  "harness/project/outlines.ts": "files",
  "harness/project/join-catalogues.ts": "a hash",
  "harness/project/foreign-code.ts": "bounds the time of users' code, and keeps it from ending the process",
  "harness/project/user-modules.ts": "files",
  "harness/project/user-bundle.ts": "files",
  "harness/project/user-imports.ts": "files",
  "harness/project/import-observations.ts": "cancels real timers, before any run",
  "harness/project/written-stacks.ts": "source maps",
  "harness/project/file-places.ts": "files",
  "harness/campaign/files.ts": "files",
  "harness/project/histories.ts": "files",
  "harness/project/imports.ts": "files",
  "harness/project/inputs.ts": "files",
  "harness/campaign/journal/input-state.ts": "files",
  "harness/campaign/journal/journal.ts": "files",
  "harness/run/failure/outside-reads.ts": "watches what protocol code reads from outside",
  "harness/sim/ambient/ambient.ts": "imitates Node's functions",
  "harness/sim/ambient/channels.ts": "imitates Node's functions",
  "harness/sim/ambient/timeline.ts": "imitates Node's functions",
  "harness/sim/contract/import-timers.ts": "watches real timers, before any run",
  "harness/sim/contract/importing.ts": "replaces Node's functions",
  "harness/sim/ambient/timer-promises.ts": "imitates Node's functions",
  "harness/sim/ambient/timers.ts": "imitates Node's functions",
  "harness/sim/contract/guards.ts": "replaces Node's functions",
  "harness/sim/contract/file-functions.ts": "wraps the functions of node:fs, and calls none",
  "harness/sim/contract/engine-jobs.ts": "watches what protocol code waits for",
  "harness/sim/tasks/drain.ts": "Node's queue of promise callbacks",
  "harness/sim/tasks/escapes.ts": "watches what protocol code waits for",
  "harness/sim/tasks/pool-jobs.ts": "watches what protocol code waits for",
  "harness/sim/tasks/promises.ts": "V8's promise hooks",
  "harness/sim/tasks/stale-writes.ts": "recognises proxies, which it must not touch",
  "harness/report/edited-folders.ts": "files",
  "harness/report/own-files.ts": "files",
  "harness/report/write.ts": "files",
  "harness/workloads/servers/large-values.ts": "waits for an app's `operate`, inside its client",
};

const banned: readonly { readonly what: RegExp; readonly instead: string; readonly allowed: readonly string[] }[] = [
  {
    what: /\bMath\.random\b/,
    instead: "chance.ts, or ctx.random in a protocol",
    allowed: ["harness/protocol/node.ts"],
  },
  {
    what: /\bMath\.(log|exp|pow|sin|cos|tan|cbrt|hypot)\w*\(/,
    instead: "integer tables: V8 may change the last bit",
    // Pixels, measured means and a forecast in steps of 5 %: no run depends on them.
    allowed: [
      ...["studies/compare.ts", "page/draw/draw.ts", "page/draw/messages.ts", "page/draw/labels.ts"].map(
        (file) => `harness/report/${file}`,
      ),
      "harness/campaign/forecast.ts",
      // Functions that a user's rule calls.
      "harness/alerts/promql/functions.ts",
    ],
  },
  {
    what: /\bDate\b(?!Constructor)/,
    instead: "virtual time",
    // PromQL uses it as a calendar.
    allowed: [
      "harness/sim/contract/locale.ts",
      "harness/protocol/node.ts",
      "harness/alerts/promql/functions.ts",
      "harness/alerts/promql/template-functions.ts",
    ],
  },
  { what: /\bperformance\b/, instead: "virtual time", allowed: [] },
  {
    what: /\b(setTimeout|setInterval|setImmediate|queueMicrotask)\b/,
    instead: "the event queue, or ctx.setTimer",
    // A reader's browser has real time.
    allowed: ["harness/report/page/ui/use-address.ts"],
  },
  {
    what: /\brandomUUID\b/,
    instead: "ctx.random, or a counter",
    allowed: ["harness/protocol/node.ts"],
  },
  // These files only hash and decode texts.
  {
    what: /from "node:/,
    instead: "an argument from one of the doors",
    allowed: [
      "harness/text/secrets.ts",
      "harness/web/races/checks/spending.ts",
      "harness/web/races/checks/table-roles.ts",
      "harness/web/races/compare/row-changes.ts",
    ],
  },
  { what: /\bprocess\.(?!hrtime|nextTick)\w/, instead: "an argument from one of the doors", allowed: [] },
  {
    what: /\b(async|await)\b(?! and)/,
    instead: "plain calls: a run is synchronous",
    // CASPaxos has async handlers.
    allowed: ["protocols/caspaxos/caspaxos.ts", "protocols/caspaxos/mutants.ts"],
  },
  {
    what: /\.toLocale\w*\(|\blocaleCompare\b|\bIntl\./,
    instead: "comparisons that do not depend on the machine's locale",
    allowed: [],
  },
];

function code(line: string): string {
  return /^\s*(\*|\/\*|\/\/)/.test(line)
    ? ""
    : line.replace(/\/\/.*$/, "").replace(/"(?:[^"\\]|\\.)*"|`[^`]*`/g, (text) => (/^"node:/.test(text) ? text : '""'));
}

/** Import cycles, each as a list of files. No file is in two of them. */
function circlesIn(sources: readonly Pick<Source, "path" | "imports">[]): readonly (readonly string[])[] {
  const left = new Map(sources.map(({ path, imports }) => [path, imports]));
  const circles: string[][] = [];
  for (;;) {
    // Removes files without remaining imports. Every file that is left leads into a cycle.
    for (let before = -1; before !== left.size;) {
      before = left.size;
      for (const [path, imports] of left) if (!imports.some((other) => left.has(other))) left.delete(path);
    }
    const [first] = left.keys();
    if (first === undefined) return circles;
    const way = [first];
    while (new Set(way).size === way.length) way.push(left.get(way.at(-1)!)!.find((other) => left.has(other))!);
    const circle = way.slice(way.indexOf(way.at(-1)!), -1);
    circles.push(circle);
    for (const path of circle) left.delete(path);
  }
}

describe("the source tree", () => {
  it("has no import cycles, type imports included", () => {
    const file = (path: string, ...imports: string[]): Pick<Source, "path" | "imports"> => ({ path, imports });
    const known = [file("a", "b"), file("b", "c", "d"), file("c"), file("d", "e"), file("e", "b"), file("f", "f")];
    expect(circlesIn(known)).toEqual([["b", "d", "e"], ["f"]]);

    const found = circlesIn(shipped);
    expect(found.map((circle) => [...circle, circle[0]].join(" -> "))).toEqual([]);
  });

  it("lists every folder and file at the top of harness/ as a layer", () => {
    const found = new Set(harness.filter((source) => !isTest(source)).map(({ path }) => layerOf(path)));
    expect([...found].sort()).toEqual(layers.toSorted());
  });

  it("imports only from lower layers", () => {
    // An app chooses its container platform, and a platform runs its containers as the app's executables.
    const rankOf = (path: string): number => layers.indexOf(layerOf(path).replace("hosts/containers", "hosts/apps"));
    const upward = harness
      .filter((source) => !isTest(source))
      .flatMap(({ path, imports }) =>
        imports
          .filter((from) => from.startsWith("harness/") && rankOf(from) > rankOf(path))
          .map((from) => `${path} imports ${from}, but ${layerOf(from)} is a higher layer than ${layerOf(path)}`),
      );
    expect(upward).toEqual([]);
  });

  it("imports the code of servers only in the listed files, and nowhere on the main path", () => {
    const isOfServers = (path: string): boolean => /^harness\/(?:hosts|web|.+\/servers)\//.test(path);
    const isShared = (path: string): boolean =>
      path.startsWith("harness/") && !isOfServers(path) && layers.indexOf(layerOf(path)) < layers.indexOf("web");
    const importers = shipped.filter(({ path, imports }) => isShared(path) && imports.some(isOfServers)).map(({ path }) => path);
    const listed = Object.entries(knowServers).flatMap(([layer, names]) =>
      names.split(/\s+/).map((name) => `harness/${layer}/${name}`),
    );
    expect(importers.map((path) => path.replace(/\.tsx?$/, "")).sort()).toEqual(listed.sort());
    expect(mainPath.filter((path) => importers.includes(path) || !shipped.some((source) => source.path === path))).toEqual([]);
  });

  it("imports no code of the browser outside it, as that is bundled separately", () => {
    const isInBrowser = (path: string): boolean => path.startsWith(`harness/${browser}`);
    const importers = shipped.filter(({ path, imports }) => !isInBrowser(path) && imports.some(isInBrowser));
    expect(importers.map(({ path }) => path)).toEqual([]);
  });

  it("keeps the invariants, which protocols import, free of the rest of the harness", () => {
    const isInvariant = (path: string): boolean => path.startsWith("harness/check/invariants/");
    const imported = shipped.filter(({ path }) => isInvariant(path)).flatMap(({ imports }) => imports);
    expect(imported.filter((from) => !isInvariant(from) && !/^harness\/(?:protocol|codes)\.ts$/.test(from))).toEqual([]);
  });

  it("keeps the package's harness and its protocols apart", () => {
    const wrong = shipped
      .filter(({ path }) => /^harness\/(?!dev\/)[^/]+\//.test(path))
      .flatMap(({ path, imports }) =>
        imports
          .filter((from) => from.startsWith("protocols/"))
          .map((from) => `${path} imports ${from}: harness/ knows no protocol by name`),
      );
    for (const source of protocols.filter((other) => !isTest(other))) {
      const folder = source.path.split("/").slice(0, 2).join("/");
      if (source.path === "protocols/index.ts") continue;
      for (const from of source.imports) {
        if (
          from === "harness/protocol.ts" ||
          from === "harness/check/invariants/index.ts" ||
          from.startsWith(`${folder}/`) ||
          /^protocols\/[^/]+\/index\.ts$/.test(from)
        )
          continue;
        const types = source.lines.some((line) => line.includes("import type") && line.includes(from.split("/").at(-1)!));
        if (from.startsWith("harness/workloads/") && types) continue;
        wrong.push(
          `${source.path} imports ${from}: a protocol imports protocol.ts, check/invariants/index.ts, its own folder, types of its workload, and other protocols' index.ts`,
        );
      }
    }
    expect(wrong).toEqual([]);
  });

  it("has no cycle among the folders of the planner", () => {
    const order = ["common", "strategies", "its own files", "servers"];
    const rankOf = (path: string): number => order.indexOf(path.split("/").length > 3 ? path.split("/")[2]! : "its own files");
    const inPlanner = (path: string): boolean => path.startsWith("harness/planner/");
    const upward = shipped
      .filter(({ path }) => inPlanner(path))
      .flatMap(({ path, imports }) =>
        imports.filter((from) => inPlanner(from) && rankOf(from) > rankOf(path)).map((from) => `${path} imports ${from}`),
      );
    expect(upward).toEqual([]);
  });

  it("reports import neither a checker nor a simulator", () => {
    const wrong = shipped
      .filter(({ path }) => path.startsWith("harness/report/"))
      .flatMap(({ path, lines }) =>
        [...lines.join("\n").matchAll(/^import (?!type )[^;]*? from "(\.[^"]+)";/gm)]
          .map(([, from]) => join(dirname(path), from!).replaceAll("\\", "/"))
          .filter((from) => runsOrJudges.test(from) || hosting.includes(layerOf(from)))
          .map((from) => `${path} imports ${from}`),
      );
    expect(wrong).toEqual([]);
  });

  it("uses randomness, time, files and threads only in the allowed files", () => {
    const wrong: string[] = [];
    for (const { path, lines } of shipped) {
      if (
        path in doors ||
        (path.startsWith("harness/") && hosting.includes(layerOf(path))) ||
        path.startsWith("harness/campaign/baseline/collect/") ||
        path.startsWith("harness/web/learner/") ||
        path.startsWith("harness/web/test-suites/") ||
        path.startsWith("harness/dev/bench/") ||
        path.startsWith("harness/dev/build/") ||
        path.startsWith("harness/dev/corpus/") ||
        path.startsWith("harness/dev/docs/") ||
        path.startsWith("harness/cli/")
      )
        continue;
      for (const [i, line] of lines.entries()) {
        for (const { what, instead, allowed } of banned) {
          if (!allowed.includes(path) && what.test(code(line)))
            wrong.push(`${path}:${i + 1}: ${what.exec(code(line))![0]} is not repeatable here; use ${instead}`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });

  it("says in each file's first sentence what it is", () => {
    const silent = shipped.filter(({ lines }) => !/^(\/\*\*|#!)/.test(lines[0]!)).map(({ path }) => path);
    expect(silent).toEqual([]);
  });

  it('writes "is not a violation", in messages and in comments', () => {
    const wrong = shipped.flatMap(({ path, lines }) =>
      lines.flatMap((line, i) => (/(?<!\bthere )\b(?:is|are|was|were) no violation/i.test(line) ? [`${path}:${i + 1}`] : [])),
    );
    expect(wrong).toEqual([]);
  });

  it("lets nothing escape the type checker", () => {
    const escapes = [...harness, ...protocols]
      .filter(notItself)
      .flatMap(({ path, lines }) =>
        lines.flatMap((line, i) =>
          /\bas any\b|@ts-(?:ignore|expect-error|nocheck)|biome-ignore/.test(code(line))
            ? [`${path}:${i + 1}: ${line.trim()}`]
            : [],
        ),
      );
    expect(escapes).toEqual([]);
  });

  it("focuses or skips no test without a reason on its line", () => {
    const odd = [...harness, ...protocols]
      .filter(notItself)
      .flatMap(({ path, lines }) =>
        lines.flatMap((line, i) =>
          /\b(?:it|test|describe)\.(?:only|skip|todo)\b(?!.*(?:\/\/|are not here))/.test(line) ? [`${path}:${i + 1}`] : [],
        ),
      );
    expect(odd).toEqual([]);
  });
});
