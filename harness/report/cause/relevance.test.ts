import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { mentionedValues } from "./relevance.ts";

function mentioned(atUs: number, data?: object): string[] {
  const trace = [
    ...["n1", "n2", "n12"].map((node) => ({ kind: "start", node })),
    { kind: "fact", node: "n1", atUs: 5, name: "given", data: { ticket: 41 } },
    { kind: "violation", cause: 4, atUs },
  ];
  const violation = { family: "invariant", sentence: "n12 and n2 broke rule 7 within 300 ms.", data };
  return [...mentionedValues({ trace, violation } as unknown as TracedRun)];
}

it("takes values from a violation's data or from its fact, and no number from its message", () => {
  expect(mentioned(5, { term: 3 })).toEqual(["3"]);
  expect(mentioned(5)).toEqual(["n12", "n2", "41"]);
  expect(mentioned(9)).toEqual(["n12", "n2"]);
});
