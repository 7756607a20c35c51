/** Scenarios that passed in an earlier release still pass, as they were written then. */
// @module-tag gate

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { runInProcess } from "../../campaign/in-process.ts";
import { faults } from "../../faults/index.ts";
import type { Context, Invariant, Options, Protocol, Request } from "../../protocol.ts";
import { loadScenario, loadScenarios } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

const catalogue = { protocols, workloads, faults };

/** By release and file name. A file is listed under the latest release that had this text. */
const released = JSON.parse(readFileSync(join(import.meta.dirname, "released/passing/scenarios.json"), "utf8")) as Record<
  string,
  Record<string, string>
>;

describe.each(Object.entries(released))("the included scenarios of %s", (_release, files) => {
  it("load, and those that have changed since then still hold", () => {
    for (const [name, text] of Object.entries(files)) {
      const passing = loadScenarios(text, name, catalogue).filter((scenario) => scenario.expect.kind === "valid");
      const current = join(import.meta.dirname, "../../../scenarios", name);
      // The suite runs the current files.
      if (existsSync(current) && readFileSync(current, "utf8") === text) continue;
      const isFull = process.env["SEEDQUAKE_ALL"] !== undefined;
      for (const scenario of isFull ? passing : passing.slice(0, 1)) {
        const asRun = isFull ? scenario : { ...scenario, strategy: "random" as const };
        const { invalid, unknown } = runInProcess(asRun, catalogue, { runs: isFull ? 5 : 1, shrinkBudget: 0 });
        expect({ name, invalid, unknown }).toEqual({ name, invalid: 0, unknown: 0 });
      }
    }
  });
});

/** Every server gossips its version. Once all have version 2, it writes format 2, which version 1 refuses to start on. */
function gatedFormat(ctx: Context<{ type: "version"; version: unknown }>, { version }: Options) {
  const upgraded = new Set<string>();
  const onTimer = (): void => {
    ctx.broadcast({ type: "version", version });
    ctx.setTimer("gossip", 20);
  };
  return {
    onStart() {
      if (version === 1 && ctx.disk.read("format") === 2) throw new Error("unknown format");
      onTimer();
    },
    onTimer,
    onMessage(from: string, message: { version: unknown }) {
      if (message.version === 2) upgraded.add(from);
      else upgraded.delete(from);
      if (version !== 2 || upgraded.size < ctx.peers.length || ctx.disk.read("format") === 2) return;
      ctx.disk.write("format", 2);
      ctx.disk.sync();
    },
    onRequest: (request: Request<{ value: unknown }>) => ctx.reply(request, request.op.value),
  };
}

const raft = protocols.find(({ name }) => name === "raft")!;
const gated: Protocol = {
  name: "gated",
  description: "Turns a new format on when every server has the new version.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 3 }],
  workloads: ["echo"],
  client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false },
  options: { version: { default: 2, doc: "The version of the code." } },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: gatedFormat as Protocol["create"],
};
const fixedMembers: Invariant = {
  name: "./fixed-members.ts",
  states: "Only the initial members lead, and there are no spares.",
  monitor: ({ nodes, spares }, fail) => ({
    facts: { leader: (_, { node }) => void ((spares.length > 0 || !nodes.includes(node)) && fail("The members have changed.")) },
  }),
};
const own = {
  ...catalogue,
  protocols: [...protocols, gated, { ...raft, name: "on-raft", invariants: [fixedMembers] }],
  invariants: [fixedMembers],
};
const verdictOf = (text: string, runs: number) =>
  runInProcess(loadScenario(text, "own.yaml", own), own, { runs, bail: true, shrinkBudget: 0 }).verdict;

describe("a user's scenario with only the keys of 0.4.0", () => {
  const upgrade =
    "protocol: gated\nold: { options: { version: 1 } }\nworkload: { echo: { operations: 40, within: 2s } }\nsettle: 1s";
  const onRaft = "workload: { register: { operations: 10, within: 3s } }\nfaults: [tolerated]\nstrategy: random";

  it.each([
    ["upgrades a protocol that turns its format on at the end", upgrade, 30, "faults: [{ upgrade: all, rollback: any }]"],
    ["has its own invariant for Raft", `protocol: raft\ncheck: [./fixed-members.ts]\n${onRaft}`, 3, "supports: [membership]"],
    ["has a protocol with the roles of Raft", `protocol: on-raft\n${onRaft}`, 3, "supports: [membership]"],
  ])("%s, and passes until it asks for what came later", (_, text, runs, later) => {
    expect([verdictOf(text, runs), verdictOf(`${text}\n${later}`, runs)]).toEqual(["as expected", "violation"]);
  });
});
