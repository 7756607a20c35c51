import { expect, it } from "vitest";
import type { TestRunOutcome } from "./order.ts";
import { withUnsealedRun } from "./unsealed-run.ts";

const outcomeWith = (parts: object): TestRunOutcome =>
  ({
    findings: [],
    dataTables: [],
    notes: [],
    failed: [],
    observations: [],
    attempts: 0,
    otherStoresByRoute: {},
    coverage: { operations: [], pairs: [] },
    ...parts,
  }) as never;

const effects = { effects: [{ route: "POST /pay", name: "broken limit" }], tables: [], appendedTables: [] };
const sealed = outcomeWith({
  seal: { blocked: ["locks:2379"] },
  findings: [{ ...effects, severity: "wrong-data", race: { route: "POST /pay" }, violation: { sentence: "It pays twice." } }],
  coverage: { operations: [{ name: "POST /pay", status: "exercised" }], pairs: [] },
  uncalled: ["POST /other"],
});

it("lists a route as uncalled only if neither run has written through it", () => {
  const { uncalled, findings } = withUnsealedRun(sealed, outcomeWith({ uncalled: ["POST /other", "POST /pay"] }));
  expect([uncalled, findings.length]).toEqual([["POST /other"], 1]);
});

it("only lists a race in a route that lacked one of its services", () => {
  const { findings, observations, coverage } = withUnsealedRun(
    sealed,
    outcomeWith({ otherStoresByRoute: { "POST /pay": ["locks:2379"] } }),
  );
  expect([findings, coverage.operations[0]!.status]).toEqual([[], "not-reached"]);
  expect(observations[0]!.text).toMatch(/^POST \/pay has a race while locks:2379 is blocked/);
});
