/** The workloads for back ends: each finds the bug that it is made for, and passes the corrected server. */

import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import { catalogueFor, readScenario } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { Op, Workload } from "../../workload.ts";
import { jobs } from "./jobs/index.ts";
import { resources } from "./resources.ts";
import { stock } from "./stock.ts";
import { uniqueNames } from "./unique-names.ts";

const registry = new URL("../../../registry.ts", import.meta.url).href;
const file = join(import.meta.dirname, "testing/back-ends.yaml");

describe.each(["stock", "unique-names", "resources", "jobs"])("%s on a hosted server", (name) => {
  it("passes the right one, and finds the wrong one", async () => {
    const catalogue = await catalogueFor(registry, [file]);
    const verdicts = async (chosen: string): Promise<string[]> => {
      const prepared = prepare(readScenario(file, catalogue, chosen), catalogue);
      const found: string[] = [];
      for (let seed = 1; seed <= 4 && !found.includes("invalid"); seed++)
        found.push((await inMacrotask(() => runOnce(prepared, seed))).verdict);
      return found;
    };
    expect(await verdicts(name)).toEqual(["valid", "valid", "valid", "valid"]);
    expect(await verdicts(`${name}-wrong`)).toContain("invalid");
  });
});

type Step = readonly [Op, unknown];

function accepts({ model }: Workload, ...steps: readonly Step[]): boolean {
  return (
    steps.reduce((state, [op, output]) => (state === undefined ? state : model!.step(state, op, output)), model!.init) !==
    undefined
  );
}

describe("the models", () => {
  it("stock sells what is there, and no more", () => {
    const filled: Step = [{ f: "restock", quantity: 2 }, null];
    expect(
      accepts(stock, filled, [{ f: "buy", quantity: 2 }, true], [{ f: "buy", quantity: 1 }, false], [{ f: "read" }, 0]),
    ).toBe(true);
    expect(accepts(stock, filled, [{ f: "buy", quantity: 3 }, true])).toBe(false);
    expect(accepts(stock, filled, [{ f: "buy", quantity: 1 }, false])).toBe(false);
  });

  it("unique-names lists each name once, in any order", () => {
    const claims = ["ann", "bob"].map((name): Step => [{ f: "claim", name }, true]);
    expect(accepts(uniqueNames, ...claims, [{ f: "list" }, ["bob", "ann"]])).toBe(true);
    expect(accepts(uniqueNames, ...claims, [{ f: "list" }, ["ann", "ann"]])).toBe(false);
    expect(accepts(uniqueNames, ...claims, claims[0]!)).toBe(false);
  });

  it("resources learns an id whose answer was lost, and holds the server to it", () => {
    const lost: Step = [{ f: "create", name: "r1", value: 1 }, undefined];
    const listed = (id: unknown): Step => [{ f: "list" }, [{ id, name: "r1", value: 1 }]];
    expect(accepts(resources, lost, listed(7), listed("7"))).toBe(true);
    expect(accepts(resources, lost, listed(7), listed(8))).toBe(false);
    expect(
      accepts(resources, lost, listed(7), [{ f: "delete", name: "r1" }, true], [{ f: "create", name: "r2", value: 2 }, 7]),
    ).toBe(false);
    expect(accepts(resources, lost, [{ f: "delete", name: "r1" }, true], [{ f: "update", name: "r1", value: 3 }, true])).toBe(
      false,
    );
  });

  it("resources changes only what has been created before", () => {
    const [plan] = fc.sample(resources.draw({ operations: 60, within: "1s" }, ["c1", "c2", "c3"]), {
      seed: 1,
      numRuns: 1,
      unbiased: true,
    });
    const created = new Set(plan!.flatMap(({ op }) => (op.f === "create" ? [op["name"]] : [])));
    expect(plan!.filter(({ op }) => op.f !== "list" && !created.has(op["name"]))).toEqual([]);
  });
});

describe("jobs", () => {
  const judge = (submitted: RecordedOperation["outcome"], done: unknown, isLast = true): string | undefined => {
    const one = (input: Op, outcome: string, output?: unknown) =>
      ({
        id: input["replica"] === undefined ? "o1" : "probe-1",
        input,
        outcome,
        output,
        client: "c1",
        invokedAtUs: 0,
        returnedAtUs: 1,
      }) as RecordedOperation;
    const history = [one({ f: "submit", job: 1 }, submitted), one({ f: "done", ...(isLast && { replica: "api" }) }, "ok", done)];
    const finding = jobs.checkers![0]!.judge({
      history,
      trace: [],
      effects: new Map(),
      digest: "",
      events: 0,
      healAtUs: 0,
      endUs: 1,
    });
    return finding.verdict === "invalid" ? finding.violation.code : finding.verdict;
  };

  it("demands an accepted job once, allows one whose answer was lost, and forbids one that was refused", () => {
    expect([judge("ok", [1]), judge("info", [1]), judge("info", [])]).toEqual(["valid", "valid", "valid"]);
    expect([judge("ok", []), judge("ok", [1, 1]), judge("fail", [1]), judge("ok", 1)]).toEqual([
      "lost",
      "repeated",
      "unexpected",
      "no-list",
    ]);
    expect(judge("ok", [], false)).toBe("unknown");
  });
});
