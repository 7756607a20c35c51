import { expect, it } from "vitest";
import { runInProcess } from "../../campaign/in-process.ts";
import type { Protocol } from "../../protocol.ts";
import { tiny } from "../testing/tiny.ts";

/** A node throws if it finds its name in `seen`. */
function violationsWith(seen: Set<string>): string[] {
  const create: Protocol["create"] = (ctx) => ({
    onStart() {
      if (seen.has(ctx.id)) throw new Error("started twice");
      seen.add(ctx.id);
    },
    onMessage() {},
    onRequest: (request) => ctx.reply(request, null),
  });
  const { scenario, catalogue } = tiny({ create }, "faults: [tolerated]");
  return runInProcess(scenario, catalogue, { runs: 5 }).failures.map(({ violation }) => violation.sentence);
}

it("blames state that outlives a run, even if all later runs repeat exactly", () => {
  expect(violationsWith(new Set())).toEqual([expect.stringContaining("state outlives a run")]);
});

it("keeps a violation that does not depend on earlier runs", () => {
  expect(violationsWith(new Set(["n1", "n2"]))).toEqual([expect.stringContaining("started twice")]);
});
