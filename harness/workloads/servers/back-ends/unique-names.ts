/** unique-names: several clients claim the same name at once, and only one may get it. */

import type { Model } from "../../../check/model.ts";
import { inBursts } from "./bursts.ts";

type NameOp = { readonly f: "claim"; readonly name: string } | { readonly f: "list" };

/** The state is the names that are taken, sorted. */
const model: Model<readonly string[], NameOp, unknown> = {
  name: "unique-names",
  init: [],
  step(taken, op, output) {
    if (op.f === "list") {
      const isSame = Array.isArray(output) && output.length === taken.length && taken.every((name) => output.includes(name));
      return output === undefined || isSame ? taken : undefined;
    }
    const isFree = !taken.includes(op.name);
    if (output !== undefined && output !== isFree) return undefined;
    return isFree ? [...taken, op.name].sort() : taken;
  },
  readOnly: (op, output) => op.f === "list" || output === false,
};

const names = ["ann", "bob", "eve", "joe", "kim", "lou", "max", "pat", "sam", "zoe"];

/** Only letters, which every form accepts: "ann", and after "zoe", "annbob". */
function nameOf(nth: number): string {
  return `${names[nth % names.length]}${nth < names.length ? "" : nameOf(Math.floor(nth / names.length))}`;
}

export const uniqueNames = inBursts<NameOp>({
  name: "unique-names",
  doc: "Clients `claim` the same `name` at about the same moment, which returns true for one and false for the others, and `list` all names that are taken.",
  // Now and then a name of the burst before, which must still be taken.
  operation: ({ burst, choice }) =>
    choice < 6 ? { f: "list" } : { f: "claim", name: nameOf(Math.max(0, burst - (choice < 12 ? 2 : 1))) },
  read: { f: "list" },
  words: (op) => (op.f === "list" ? "list" : `claim ${op.name}`),
  model,
});
