import { describe, expect, it } from "vitest";
import { hashText } from "../../../../sim/core/chance.ts";
import { parseLogLine, patternOf } from "../../../../text/log-lines.ts";
import { logsPart } from "../../../html/logs-part.ts";
import { begin, type Fields, log, many, operation, runOf, storyText } from "../../../testing/server-stories.ts";
import { withNodeNames } from "../../words/addresses.ts";

describe("the warnings that the run without faults lacks", () => {
  const patternsWithoutFaults = [hashText(patternOf(parseLogLine("[WRN] slow disk 1")))];
  const steps = (count: number): Fields[] => many(count, (i) => [log(`[WRN] step ${"x".repeat(i + 1)}y`, "kv2")]);
  /** A cycle of `length` operations leaves the other steps little or no room. */
  function storyOf(lines: readonly Fields[], length = 40, fields: Fields = { patternsWithoutFaults }): string {
    const judgements = [{ check: "watches", evidence: { core: [...Array(length).keys()], anomalies: [{ cycle: [] }] } }];
    return storyText([begin("f", "pause"), ...lines, ...many(length, (i) => operation(`o${i}`, "txn"))], [], {
      judgements,
      ...fields,
    });
  }
  const sectionIn = (text: string): string[] | undefined =>
    /.*arnings that the run[\s\S]*?(?=\n\n)/.exec(text)?.[0].split("\n  ");

  it("are listed once each, even if the steps have no room", () => {
    const lines = ["[WRN] slow disk 7", "[WRN] no candidate 1", "[INF] waits", "[ERR] gives up", "[WRN] no candidate 1"];
    expect(sectionIn(storyOf(lines.map((line) => log(line))))).toEqual([
      "Warnings that the run without faults lacks:",
      "20.000 ms, kv1: no candidate 1 (2 times)",
      "40.000 ms, kv1: gives up",
    ]);
  });

  it("are each either a step or in the list", () => {
    const text = storyOf(steps(8), 23);
    expect(sectionIn(text)![0]).toBe("Other warnings that the run without faults lacks:");
    expect(text.match(/step x+y/g)!.sort()).toEqual(
      steps(8)
        .map(({ message }) => String(message).slice(6))
        .sort(),
    );
  });

  it("keep the errors and the latest warnings of too many", () => {
    const section = sectionIn(storyOf([log("[ERR] gives up"), ...steps(12)]))!;
    expect([section[1], section[2], section.at(-1)]).toEqual([
      "10.000 ms, kv1: gives up",
      "50.000 ms, kv2: step xxxxy",
      "and 3 more, which run.log has",
    ]);
  });

  it("are not claimed without such a run", () => {
    expect(sectionIn(storyOf(steps(2), 40, {}))).toBeUndefined();
  });
});

describe("addresses in log lines", () => {
  const { activity } = runOf([log("")], [], { activity: { nodesByAddress: { "10.0.0.1": "kv1", "10.0.0.2": "kv2" } } });

  it.each([
    ["down 10.0.0.1 6379, up 10.0.0.2:6379.", "down 10.0.0.1 (kv1) 6379, up 10.0.0.2:6379 (kv2)."],
    ["10.0.0.12 110.0.0.1 v10.0.0.1 10.0.0.1.5 127.0.0.1", "10.0.0.12 110.0.0.1 v10.0.0.1 10.0.0.1.5 127.0.0.1"],
  ])("get the names of nodes, and of nothing else: %s", (line, expected) => {
    expect(withNodeNames({ activity: activity!, trace: [] }, line, 1)).toBe(expected);
  });

  it("get the name of the node that had them at the time", () => {
    const move = (node: string, previous: string, address: string) => ({
      ...log("", node),
      event: { kind: "address", previous, address },
    });
    // kv2 takes the address of kv1 before kv1 has got its next one.
    const records = [log(""), move("kv2", "10.0.0.2", "10.0.0.1"), move("kv1", "10.0.0.1", "10.0.0.3")];
    const run = runOf(records, [], { activity: { nodesByAddress: { "10.0.0.1": "kv2", "10.0.0.3": "kv1" } } });
    expect([1, 3].map((n) => withNodeNames(run, "10.0.0.1 10.0.0.2 10.0.0.3", n))).toEqual([
      "10.0.0.1 (kv1) 10.0.0.2 (kv2) 10.0.0.3",
      "10.0.0.1 (kv2, formerly kv1) 10.0.0.2 (formerly kv2) 10.0.0.3 (kv1)",
    ]);
  });

  it("are named in the steps, in the last output and on the page", () => {
    const records = [begin("f", "pause"), log("[ERR] lost 10.0.0.1", "kv2"), log("[ERR] cannot join 10.0.0.2")];
    const violation = { check: "starts", code: "cannot-start", atUs: 900_000, sentence: "", data: { node: "kv1" } };
    const named = ["lost 10.0.0.1 (kv1)", "cannot join 10.0.0.2 (kv2)"];
    expect(storyText(records, [], { activity, violation }).match(/(?:lost|cannot join).*/g)).toEqual(named);
    expect(logsPart(runOf(records, [], { activity })).lines.map((line) => line[4])).toEqual(named);
  });
});
