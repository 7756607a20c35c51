/** The sequential models of consensus and of a write-once register. */

import { json } from "../../text/data.ts";
import type { Model } from "../model.ts";
import { byKey, formatCall, isSameData, type Keyed, type Value } from "./shared.ts";

export type ConsensusInput = Keyed & { readonly f: "propose"; readonly value: Value };
export type WriteOnceInput = Keyed & ({ readonly f: "write"; readonly value: Value } | { readonly f: "read" });

/** What was decided, if anything. */
export type Decided = { readonly value: Value } | null;

/** The first value proposed is decided, and every `propose` returns it. */
export const consensus: Model<Decided, ConsensusInput, unknown> = {
  name: "consensus",
  init: null,
  step(decided, input, output) {
    const after = decided ?? { value: input.value };
    return output === undefined || isSameData(output, after.value) ? after : undefined;
  },
  partition: byKey,
  readOnly: (input, output) => output !== undefined && !isSameData(output, input.value),
  describe: (input, output) => formatCall(input, [input.value], output),
  describeState: describeDecision,
};

/**
 * A register that keeps the first value: `write` returns whether it was the first (any response but true and false says
 * nothing), `read` returns the value, or null before the first write.
 */
export const writeOnce: Model<Decided, WriteOnceInput, unknown> = {
  name: "write-once",
  init: null,
  step(decided, input, output) {
    if (input.f === "read") return output === undefined || isSameData(output, decided?.value ?? null) ? decided : undefined;
    if (typeof output === "boolean" && output !== (decided === null)) return undefined;
    return decided ?? { value: input.value };
  },
  partition: byKey,
  readOnly: (input, output) => input.f === "read" || output === false,
  describe: (input, output) =>
    input.f === "read" ? formatCall(input, [], output) : formatCall(input, [input.value], output, typeof output === "boolean"),
  describeState: describeDecision,
};

function describeDecision(decided: Decided): string {
  return decided === null ? "undecided" : json(decided.value);
}
