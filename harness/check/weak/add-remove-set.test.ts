import { expect, it } from "vitest";
import type { History } from "../history.ts";
import { checkConvergence } from "./replicas.ts";

type Step = readonly [f: string, output?: unknown, outcome?: "ok" | "info" | "fail", server?: string];

/** The anomalies when these operations on the element 7 run one after the other, and a last read then returns `final`. */
function anomaliesOf(steps: readonly Step[], final: readonly number[]): readonly string[] {
  const history = [...steps, ["read", final] as const].map(([f, output = null, outcome = "ok", server = "n1"], i) => ({
    process: i,
    server,
    input: f === "read" ? { f, replica: "n1" } : { f, value: 7 },
    output,
    outcome,
    invoked: 2 * i,
    returned: outcome === "info" ? Number.POSITIVE_INFINITY : 2 * i + 1,
  }));
  return checkConvergence(history as History, "add-remove-set").anomalies.map(({ name }) => name);
}

const add: Step = ["add"];
const remove: Step = ["remove", true];

it.each<[string, readonly Step[], readonly string[], readonly string[]]>([
  ["an element stays", [add], [], ["lost"]],
  ["a removed element stays away", [add, remove], ["resurrected"], []],
  ["a removal without a result counts", [add, ["remove"]], ["resurrected"], []],
  ["an element can be added again", [add, remove, add], [], ["lost"]],
  ["another server may not have heard of the removal", [add, remove, ["add", null, "ok", "n2"]], [], []],
  ["a removal that failed changes nothing", [add, ["remove", null, "fail"]], [], ["lost"]],
  ["a server may not have had the element", [add, ["remove", false]], [], []],
  ["a removal may have seen only one of two additions", [add, add, remove], [], []],
  ["a removal with an unknown outcome may happen at any time", [add, ["remove", null, "info"], add], [], []],
])("%s", (_, steps, ifPresent, ifAbsent) => {
  expect([anomaliesOf(steps, [7]), anomaliesOf(steps, [])]).toEqual([ifPresent, ifAbsent]);
});
