/** The sequential model of a store of strings by key. */

import type { Model } from "../model.ts";
import { byKey, formatCall } from "./shared.ts";

export type KvInput =
  { readonly f: "get"; readonly key: string } | { readonly f: "put" | "append"; readonly key: string; readonly value: string };

/** Strings by key, "" at first: `get`, `put`, and `append` to the end. */
export const kv: Model<string, KvInput, unknown> = {
  name: "kv",
  init: "",
  step(text, input, output) {
    if (input.f === "put") return input.value;
    if (input.f === "append") return text + input.value;
    return output === undefined || output === text ? text : undefined;
  },
  partition: byKey,
  readOnly: (input) => input.f === "get",
  needs: (input, output) => (input.f === "get" && typeof output === "string" ? output : undefined),
  sets: (input) => (input.f === "put" ? input.value : undefined),
  reaches: (text, needed) => needed.startsWith(text),
  describe: (input, output) =>
    input.f === "get" ? formatCall(input, [], output) : formatCall(input, [input.value], output, false),
};
