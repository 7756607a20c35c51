import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { workloads } from "../workloads/index.ts";
import { simulated } from "../worlds/simulated.ts";
import { asExplicit } from "./explicit.ts";
import { loadScenario } from "./index.ts";
import { writeExplicit } from "./text/write.ts";

const abd = protocols.find(({ name }) => name === "abd-register")!;
const text = "protocol: abd-register\nworkload: { register: { operations: 10, within: 10s } }\nfaults: [tolerated]\n";
const catalogueWith = (changes: Partial<Protocol> = {}) => ({ protocols: [{ ...abd, ...changes }], workloads, faults });
const wordsOf = (changes: Partial<Protocol>): readonly string[] =>
  loadScenario(text, "a.yaml", catalogueWith(changes)).faults.map(({ fault }) => fault);

it.each<[string, Partial<Protocol>, Partial<Protocol>]>([
  ["duplicate", { transport: "datagram" }, { transport: "stream" }],
  ["disconnect", { transport: "stream" }, { transport: "datagram" }],
  ["clock-jump", { ignoresWallClock: true }, { ignoresWallClock: false }],
  ["full-disk", { toleratesDiskErrors: true }, {}],
  ["bit-rot", { tolerates: () => ({ wiped: 0, damaged: 1 }) }, {}],
  ["old-disk", { tolerates: () => ({ wiped: 1 }) }, { tolerates: () => ({ wiped: 1, forgets: 0 }) }],
  ["equivocate", { bears: ["equivocate"] }, { bears: ["replay"] }],
  ["pause", {}, { doesNotTolerate: ["pause"] }],
])("includes %s only if the protocol tolerates it", (word, tolerant, other) => {
  expect([wordsOf(tolerant).includes(word), wordsOf(other).includes(word)]).toEqual([true, false]);
});

it("leaves out a crash that an app does not tolerate, also inside a delay", () => {
  const crashesOf = (doesNotTolerate: readonly string[]) => {
    const world = { ...simulated, runs: "app", nodeKind: "processes", executableRoles: [abd.roles[0]!.name] };
    const catalogue = catalogueWith({ doesNotTolerate, world } as Partial<Protocol>);
    const { faults } = loadScenario(`${text.replace("protocol", "app")}supports: [persistence]`, "a.yaml", catalogue);
    return new Set(faults.flatMap(({ id }) => /kill|power-cut/.exec(id) ?? []));
  };
  expect(crashesOf([])).toEqual(new Set(["kill", "power-cut"]));
  expect(crashesOf(["power-cut"])).toEqual(new Set(["kill"]));
  expect(crashesOf(["crash"])).toEqual(new Set(["kill"]));
});

it("cuts the power behind an HTTP service only if that fault is listed", () => {
  const load = (isHttpService: boolean, listed = "") => {
    const world = { ...simulated, runs: "app", refuses: () => undefined, executableRoles: [abd.roles[0]!.name] };
    const catalogue = catalogueWith({ isHttpService, world, workloads: ["requests"] } as Partial<Protocol>);
    const own = text.replace("protocol", "app").replace("{ register", "{ requests").replace("tolerated", `tolerated${listed}`);
    const { faults, notesOnPass } = loadScenario(`${own}supports: [persistence]`, "a.yaml", catalogue);
    return [faults.some(({ id, fault }) => /power-cut|kill-in/.test(id + fault)), /power cuts/.test(String(notesOnPass))];
  };
  expect(load(true)).toEqual([false, true]);
  expect(load(true, ", { power-cut: n1 }")).toEqual([true, false]);
  expect(load(false)).toEqual([true, false]);
});

it("has no kill in disguise if an app does not tolerate kills", () => {
  const itemsOf = (doesNotTolerate: readonly string[]) => {
    const catalogue = catalogueWith({
      doesNotTolerate,
      world: { ...simulated, runs: "app", refuses: () => undefined },
    } as Partial<Protocol>);
    const { faults } = loadScenario(
      `${text.replace("protocol", "app")}supports: [persistence, damaged-files]`,
      "a.yaml",
      catalogue,
    );
    return faults.flatMap(({ id, item }) => (Object(item).restart || Object(item).grace ? id : []));
  };
  expect(itemsOf([])).toEqual(["tolerated-terminate", "tolerated-bit-rot-restart"]);
  expect(itemsOf(["kill"])).toEqual([]);
});

it("lists the kinds of fault that it leaves out, each with its declaration", () => {
  const noteOf = (changes: Partial<Protocol>, scenario = text) =>
    loadScenario(scenario, "a.yaml", catalogueWith(changes)).notesOnPass?.join("\n");
  expect(noteOf({ ignoresWallClock: false, doesNotTolerate: ["pause"] })).toMatchInlineSnapshot(
    `"not tested: faults that \`tolerated\` adds only if declared: repeated requests (\`client: { retry: true }\`); clock jumps (\`ignoresWallClock: true\`); disk errors (\`toleratesDiskErrors: true\`); wiped disks, lost syncs, damaged data (\`tolerates\`); membership changes (\`membership: true\`); Byzantine faults (\`bears\`); pause (remove from \`doesNotTolerate\`)"`,
  );
  expect(noteOf({ toleratesDiskErrors: true })).not.toContain("disk errors");
  expect(noteOf({}, text.replace("[tolerated]", "[tolerated, { full-disk: n1 }]"))).not.toContain("disk errors");
  expect(noteOf({}, text.replace("tolerated", "{ pause: n1 }"))).toBeUndefined();
});

it("gives each run another selection, and some runs duplicates that are seconds late", () => {
  const catalogue = catalogueWith();
  const prepared = prepare(loadScenario(`${text}strategy: random`, "a.yaml", catalogue), catalogue);
  const plans = Array.from({ length: 20 }, (_, i) => prepared.plan(i + 1).faults);
  const selections = plans.map((planned) => [...new Set(planned.map(({ id }) => id.split(".")[0]))].sort().join());
  expect(new Set(selections).size).toBeGreaterThan(15);
  expect(plans.flat().some(({ params }) => Number(params["lateUs"]) > 2_000_000)).toBe(true);
});

it("writes counterexamples that replay without it", () => {
  const catalogue = catalogueWith();
  const prepared = prepare(loadScenario(`${text}strategy: random`, "a.yaml", catalogue), catalogue);
  const saved = writeExplicit(asExplicit(prepared.scenario, 3, prepared.plan(3), catalogue), catalogue);
  expect(runOnce(prepare(loadScenario(saved, "b.yaml", catalogue), catalogue), 3).digest).toBe(runOnce(prepared, 3).digest);
});

it("goes with other faults and with a single server", () => {
  const alone = `${text.replace("[tolerated]", "[tolerated, { slow: any }]")}nodes: 1`;
  const words = loadScenario(alone, "a.yaml", catalogueWith({ roles: [{ name: "server", default: 1, min: 1 }] })).faults;
  expect(words.map(({ fault }) => fault)).toEqual(expect.arrayContaining(["slow", "crash"]));
});

it("is refused in an explicit scenario, and with an unknown name in doesNotTolerate", () => {
  expect(() => loadScenario(`${text}format: 3\nseed: 1\nplan: []`, "a.yaml", catalogueWith())).toThrow("random values");
  expect(() => wordsOf({ doesNotTolerate: ["pauses"] })).toThrow('did you mean "pause"');
});
