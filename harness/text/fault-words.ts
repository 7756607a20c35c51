/** Words a fault for those who run Linux servers. Its options are written for scenarios and the search. */

import { inWords } from "./flow.ts";

/** A fault with all of its parameters, as a counterexample has it: `{ kill: "n1", between: "handlers" }`. */
export type FaultItem = Readonly<Record<string, unknown>>;

const betweenCalls = "between two system calls";
const places: Readonly<Record<string, string>> = {
  persists: "while it writes to disk",
  sends: "while it sends",
  effects: betweenCalls,
};

/** "kill: n1, while it sends". */
export function describeServerFault(item: FaultItem): string {
  const parts = Object.entries(item).map(([key, value]) => {
    // The records of the delays name the lines that these have chosen.
    if (value === undefined || key === "count" || key === "pick") return "";
    if (key === "cut") return betweenCalls;
    return key === "between" ? (places[String(value)] ?? "") : inWords({ [key]: value });
  });
  return parts.filter((part) => part !== "").join(", ");
}
