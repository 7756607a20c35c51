/** Shrinking with helpers against its simple twin, shrinking alone. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { whileSharing } from "../../run/failure/sharing.ts";
import type { Run } from "../../run/run.ts";
import { stream } from "../../sim/core/chance.ts";
import { catalogueFor, readScenario } from "../project/load.ts";
import { projectOf, protocolThat, scenarioOf } from "../testing/toys.ts";
import { boardIn, makeBoardMemory } from "./board.ts";
import { type Board, Speculation } from "./speculation.ts";
import { TaskRunner } from "./task-runner.ts";

const folder = projectOf({
  "toy.js": protocolThat('if (request.op.f === "write" && ctx.random.real() < 0.3) return ctx.reply(request, null)'),
  "toy.yaml": `${scenarioOf("toy.js").replace("operations: 5", "operations: 20")}network: { latency: 1ms..9ms }\n`,
});
const file = join(folder, "toy.yaml");
const catalogue = await catalogueFor(new URL("../../../dist/protocols/index.js", import.meta.url).href, [file]);
const scenario = readScenario(file, catalogue);
rmSync(folder, { recursive: true });
const runner = new TaskRunner(catalogue);
const failed = runner.do({ kind: "find", scenario, firstSeed: 1, runs: 20 }).run!;
const task = { kind: "failure", scenario, run: failed, budget: 200, futures: 10 } as const;
const alone = runner.do(task);

/** Analyses the failure beside helpers that have these results, and are still making some of them. Some never finish. */
function helped(results: Map<string, Run>, seed: number, interrupted = (_claims: number) => false) {
  const draw = stream(seed);
  const delays = new Map<string, number>();
  const counts = { claims: 0, taken: 0 };
  const board: Board = {
    claim(name) {
      counts.claims++;
      if (!results.has(name)) return "mine";
      const delay = delays.get(name) ?? [0, 1, 3, 6, Number.POSITIVE_INFINITY][draw() % 5]!;
      delays.set(name, delay - 1);
      if (delay <= 0) return results.get(name)!;
      counts.taken++;
      return "taken";
    },
    post: (name, run) => {
      results.set(name, run!);
      delays.set(name, 0);
    },
    wait: (name) => void delays.set(name, delays.get(name)! - 9),
  };
  const sharing = new Speculation(board, {
    failed,
    nowMs: () => 0,
    interrupted: () => interrupted(counts.claims),
    isHelper: false,
  });
  return { ...counts, failure: whileSharing(sharing, () => runner.do(task, { interrupted: sharing.interrupted })), counts };
}

describe("shrinking on several threads", () => {
  const results = new Map<string, Run>();
  helped(results, 0);

  it.each([1, 2, 3])("has the result of one thread, whenever the others finish their runs (%i)", (seed) => {
    const { failure, counts } = helped(results, seed);
    expect(counts.taken).toBeGreaterThan(50);
    expect(alone.after.operations).toBeLessThan(alone.before.operations);
    expect(failure).toEqual(alone);
  });

  it("keeps what it has gained when it is interrupted, and does not call that minimal", () => {
    const { failure } = helped(results, 1, (claims) => claims > 60);
    expect(failure.after.operations).toBeLessThan(failure.before.operations);
    expect(failure.minimal).toBe(false);
  });
});

it("gives each run of a board to one thread, and its result to the others", () => {
  const memory = makeBoardMemory();
  const [one, other] = [boardIn(memory), boardIn(memory)];
  expect([one.claim("a"), other.claim("a"), other.claim("b"), one.claim("b")]).toEqual(["mine", "taken", "mine", "taken"]);
  one.post("a", failed);
  other.post("b", undefined);
  expect([other.claim("a"), one.claim("b")]).toEqual([failed, "mine"]);
});
