/** One-line invariants do not blame the correct Raft for what faults do, and still find what they are meant to. */

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import { workloads } from "../workloads/index.ts";
import { type Catalogue, loadScenario } from "./index.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const catchUp = "{ after: committed, eventually: applied, per: index, by: all }";

function reasonOf(invariants: readonly string[], more: string, runs: number, known = catalogue): string {
  const text = `protocol: raft\nworkload: { key-value: { operations: 30, within: 5s } }\ninvariants: [${invariants.join(", ")}]\n${more}`;
  return runInProcess(loadScenario(text, "raft.yaml", known), known, { runs, shrinkBudget: 0 }).reason;
}

it("every example of the manual holds under the tolerated faults", () => {
  const examples = ["reference/invariants.md", "guides/protocols.md"].flatMap((page) => {
    const text = readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
    return [...text.matchAll(/^invariants:\n((?: {2}- .*\n)+)/gm)].flatMap(([, list]) => list!.match(/\{.*\}/g)!);
  });
  expect(examples).toEqual(expect.arrayContaining(["{ only-grows: currentTerm }", catchUp]));
  expect(reasonOf([...new Set(examples)], "faults: [tolerated]", 40)).toBe("40 runs without a violation");
});

it("a damaged disk excuses only its own server", () => {
  const more = `mutant: vote-not-persisted\ncheck: [linearizable]\nstrategy: random\nfaults:
  - { bit-rot: n1, at: 500ms }
  - { crash: any, every: 300ms..600ms, for: 5ms..50ms }`;
  expect(reasonOf(["{ survives-restart: votedFor, per: currentTerm }"], more, 3)).toMatch(/violates survives-restart/);
});

it("by: all finds the wiped follower that a leader leaves behind", () => {
  const more = `nodes: 3\noptions: { snapshot-every: 0, pre-vote: true }
faults: [{ crash: n3, disk: wipe, at: 2s, for: 100ms, beyond: true }]`;
  expect(reasonOf([catchUp], more, 6)).toMatch(/"committed" .* no matching "applied" followed at n3,/);
  expect(reasonOf([catchUp.replace(", by: all", "")], more, 6)).toBe("6 runs without a violation");
});

it("by: all counts a snapshot only if the protocol declares its fact", () => {
  const more = "nodes: 3\noptions: { snapshot-every: 3 }\nfaults: [{ crash: n3, at: 1s, for: 3s }]";
  expect(reasonOf([catchUp], more, 3)).toBe("3 runs without a violation");
  const undeclared = { ...catalogue, protocols: protocols.map((protocol) => ({ ...protocol, catchUp: {} })) };
  expect(reasonOf([catchUp], more, 3, undeclared)).toMatch(/followed at n3,/);
});

it("by: all fails if no server records the fact, and is refused where it makes no sense", () => {
  expect(reasonOf([catchUp.replace("applied", "aplied")], "", 1)).toMatch(/no matching "aplied"/);
  expect(() => reasonOf([catchUp.replace("by: all", "by: majority")], "", 1)).toThrow('expected "by: all" with after');
  expect(() => reasonOf(["{ before: applied, always: appended, by: all }"], "", 1)).toThrow(
    'expected "by: majority" with before',
  );
  expect(() => reasonOf([catchUp.replace("index", "node")], "", 1)).toThrow('remove "node"');
});
