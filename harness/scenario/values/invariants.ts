/** The key `invariants`: its schema and validation. */

import { z } from "zod";
import { type InvariantShape, invariantName, perOf, splitValue } from "../../check/invariants/shapes.ts";
import type { Protocol } from "../../protocol.ts";
import { worldOf } from "../catalogue.ts";
import { doc } from "../fields.ts";
import type { Path, Report } from "../problems/problems.ts";

const text = z.string().min(1, { error: "expected a name, found an empty string" });
const value = "fact.field, or a field of the nodes' inspect()";

const item = z.strictObject({
  name: doc(text, "Its name in reports and under expect (default: built from its keys and values).", "one leader").optional(),
  "at-most-one": doc(text, "A fact that at most one node records.", "leader").optional(),
  agree: doc(text, `A value that is always the same: ${value}.`, "applied.request").optional(),
  "only-grows": doc(text, `A number that never decreases: ${value}.`, "currentTerm").optional(),
  "survives-restart": doc(text, "A field of the nodes' inspect() that must survive a restart.", "votedFor").optional(),
  never: doc(text, "A fact that no node may record.", "data-corrupt").optional(),
  after: doc(text, "A fact that the fact under eventually must follow.", "accepted").optional(),
  eventually: doc(text, "The fact that must follow before the run ends.", "done").optional(),
  before: doc(text, "A fact that may be recorded only after the fact under always.", "shipped").optional(),
  always: doc(text, "The fact that must have been recorded earlier.", "paid").optional(),
  "equal-at-end": doc(text, `A value that all members come to agree on after the faults: ${value}.`, "text").optional(),
  "one-at-a-time": doc(text, `A value that is true on at most one node at any moment: ${value}.`, "holdsLease").optional(),
  is: doc(
    z.union([z.string(), z.number(), z.boolean()], { error: "expected a word, a number, true or false" }),
    "With one-at-a-time: the value that at most one node has (default: true).",
    "leader",
  ).optional(),
  at: doc(
    z.literal("end", { error: "expected end" }),
    "With one-at-a-time: nodes may overlap under faults, but not at the end of the time to settle.",
    "end",
  ).optional(),
  "at-least-one": doc(
    z.literal("end", { error: "expected end" }),
    "With one-at-a-time: after the faults, some node must also come to have the value; with per: profile, some tab of each profile.",
    "end",
  ).optional(),
  by: doc(
    z.enum(["majority", "all"]),
    "majority, with before: more than half of the servers of a role have recorded the earlier fact. all, with after: every server records the later fact.",
  ).optional(),
  per: doc(
    z.union([text, z.array(text).min(1)], { error: "expected a field such as term, or a list such as [node, term]" }),
    "The invariant holds for each value of these fields. node is the node itself. With one-at-a-time, profile is the profile of a tab.",
    "term",
  ).optional(),
  within: doc(
    z.enum(["node", "incarnation", "cluster"]),
    "Where a number only grows: at each node (default), at each node until it restarts, or over all nodes.",
  ).optional(),
  strictly: doc(z.boolean(), "The number in the fact must strictly increase.").optional(),
  once: doc(
    z.union([z.boolean(), text], { error: "expected true, sent, or the type of a message" }),
    "true: the fact is not repeated. With survives-restart: the type of the message that makes the value binding (default: sent, any message).",
    true,
  ).optional(),
});

const list = () => z.array(item, { error: "expected a list of invariants such as [{ at-most-one: leader, per: term }]" });

export const invariants = doc(
  list(),
  "One-line invariants over facts and the state of nodes. They are always checked, whatever is listed under check.",
  [{ "at-most-one": "leader", per: "term" }],
);

type Item = z.output<typeof item>;

/** Each shape with the other keys that it takes. */
const shapes = {
  "at-most-one": ["per", "once"],
  agree: ["per"],
  "only-grows": ["per", "within", "strictly"],
  "survives-restart": ["per", "once"],
  never: [],
  after: ["eventually", "per", "once", "by"],
  before: ["always", "per", "by"],
  "equal-at-end": [],
  "one-at-a-time": ["is", "per", "at", "at-least-one"],
} as const;
const words = Object.keys(shapes) as (keyof typeof shapes)[];

/**
 * Returns the valid invariants of a scenario, and reports the others. `checks` are the names of its other checks. `settles`: whether its
 * runs go on for the settle time after the faults.
 */
export function compileInvariants(
  file: { readonly invariants?: readonly Item[] | undefined },
  protocol: Protocol,
  checks: readonly string[],
  settles: boolean,
  report: Report,
): readonly InvariantShape[] {
  const taken = new Set([...checks, ...protocol.invariants.map(({ name }) => name), "invariants", "liveness", "contract", "any"]);
  const { nodeKind, stateRoles = [], profileOf } = worldOf(protocol);
  return (file.invariants ?? []).flatMap((written, i) => {
    const error = errorOf(written, nodeKind === "machines" && stateRoles.length === 0, settles, profileOf !== undefined);
    if (error !== undefined) {
      report(["invariants", i, ...error[0]], "wrong-value", error[1]);
      return [];
    }
    const shape = written as InvariantShape;
    const name = invariantName(shape);
    if (taken.has(name))
      report(
        ["invariants", i],
        "named-twice",
        `another check is also called "${name}"; remove this one, or give it another name`,
      );
    taken.add(name);
    return [shape];
  });
}

function errorOf(
  written: Item,
  showsOnlyFacts: boolean,
  settles: boolean,
  hasProfiles: boolean,
): readonly [Path, string] | undefined {
  const [word, second] = words.filter((one) => written[one] !== undefined);
  if (word === undefined)
    return [[], `expected one of ${words.join(", ")}, found none; write for example { at-most-one: leader, per: term }`];
  if (second !== undefined)
    return [[second], `expected one kind of invariant, found ${word} and ${second}; write two separate entries`];
  const allowed: readonly string[] = [word, "name", ...shapes[word]];
  const other = Object.keys(written).find((key) => !allowed.includes(key));
  if (other !== undefined) return [[other], `${word} takes only ${allowed.slice(1).join(", ")}, found ${other}; remove it`];
  const { once, eventually, always, by } = written;
  const subject = written[word]!;
  if (word === "after" && eventually === undefined)
    return [[], 'expected the fact that must follow, found none; add for example "eventually: done"'];
  if (eventually === subject)
    return [["eventually"], `expected a different fact from the one under after, found ${subject} twice`];
  if (word === "before" && always === undefined)
    return [[], 'expected the fact that must come earlier, found none; add for example "always: paid"'];
  if (always === subject) return [["always"], `expected a different fact from the one under before, found ${subject} twice`];
  const quorum = word === "after" ? "all" : "majority";
  if (by !== undefined && by !== quorum) return [["by"], `expected "by: ${quorum}" with ${word}, found ${by}`];
  if (by === "all" && once === true)
    return [["once"], 'every server records the fact, so it is repeated; remove "once", or "by: all"'];
  if (by === "all" && perOf(written as InvariantShape).includes("node"))
    return [["per"], '"by: all" already applies to each node; remove "node"'];
  if (by !== undefined && perOf(written as InvariantShape).includes("node"))
    return [["per"], 'a single node cannot form a majority; remove "node", or "by: majority"'];
  if (word === "survives-restart" && typeof once === "boolean")
    return [["once"], `expected sent or the type of a message, found ${once}`];
  if (word !== "survives-restart" && typeof once === "string")
    return [["once"], `expected true or false, found the text "${once}"`];
  if (word === "at-most-one" && once !== true && perOf(written as InvariantShape).includes("node"))
    return [["per"], 'at most one node for each node always holds; remove "node", or add "once: true"'];
  if (word === "one-at-a-time" && perOf(written as InvariantShape).includes("node"))
    return [["per"], 'one node at a time for each node always holds; remove "node"'];
  if (
    written["at-least-one"] !== undefined &&
    perOf(written as InvariantShape).some((name) => name !== "profile" || !hasProfiles)
  )
    return [["per"], 'with "at-least-one", per can only be the profile of a role with `page`; remove one of the two keys'];
  if ((word === "equal-at-end" || (written.at ?? written["at-least-one"]) === "end") && !settles)
    return [
      [word],
      "the runs of this workload end with their last response, so servers get no time to agree; use another workload",
    ];
  if (word === "at-most-one" || word === "never" || word === "after" || word === "before") return undefined;
  return errorOfValue(written, word, showsOnlyFacts);
}

/** For the forms whose subject is a value. */
function errorOfValue(written: Item, word: keyof typeof shapes, showsOnlyFacts: boolean): readonly [Path, string] | undefined {
  const { [word]: subject = "", within, strictly } = written;
  const { fact, field } = splitValue(subject);
  if (fact === "" || field === "") return [[word], `expected ${value}, found "${subject}"`];
  if (word === "survives-restart" && (showsOnlyFacts || fact !== undefined))
    return [
      [word],
      "survives-restart reads a field of a protocol's inspect(); for a fact, write only-grows, or agree with per: node",
    ];
  if (word === "one-at-a-time" && showsOnlyFacts && fact === undefined)
    return [
      [word],
      `an app exposes only facts; expected a fact and its field, as in { one-at-a-time: role.now, is: leader }, found ${field}`,
    ];
  if (fact === undefined && showsOnlyFacts)
    return [[word], `an app exposes only facts; expected a fact and its field such as saved.${field}, found ${field}`];
  if (perOf(written as InvariantShape).includes(field))
    return [["per"], `${field} is the value itself, so the invariant always holds; remove it from per`];
  if (fact === undefined && (strictly === true || within === "cluster"))
    return [
      [word],
      `"strictly" and "within: cluster" need a fact and its field such as granted.${field}, found a field of the state`,
    ];
  return undefined;
}
