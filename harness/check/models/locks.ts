/** The sequential models of locks: held by anyone, and held by an owner, with fencing tokens. */

import { json } from "../../text/data.ts";
import type { Model } from "../model.ts";
import { byKey, formatCall, type Keyed } from "./shared.ts";

export type MutexInput = Keyed & { readonly f: "acquire" | "release" };
export type LockInput = Keyed & { readonly f: "acquire" | "release"; readonly owner: string | number };

/**
 * Held or free, by any process. An `acquire` succeeds when it is free and returns false when it is held; a `release` the other way
 * round.
 */
export const mutex: Model<boolean, MutexInput, unknown> = {
  name: "mutex",
  init: false,
  step(held, input, output) {
    const isPossible = held !== (input.f === "acquire");
    if (output === false) return isPossible ? undefined : held;
    return isPossible ? !held : undefined;
  },
  partition: byKey,
  readOnly: wasRefused,
  describe: (input, output) => formatCall(input, [], output, output === false),
  describeState: (held) => (held ? "held" : "free"),
};

function wasRefused(_input: unknown, output?: unknown): boolean {
  return output === false;
}

/** Who holds the lock, and the highest fencing token so far. */
export interface LockState {
  readonly owner: string | number | null;
  readonly token: number;
}

/**
 * A lock that only its owner can release. An `acquire` that returns a number got it as its fencing token: each must be
 * greater than all before. A response of false means that the lock is held, or that a process other than the owner released it.
 */
export const lock: Model<LockState, LockInput, unknown> = {
  name: "lock",
  init: { owner: null, token: Number.NEGATIVE_INFINITY },
  step({ owner, token }, input, output) {
    const isPossible = owner === (input.f === "release" ? input.owner : null);
    if (output === false) return isPossible ? undefined : { owner, token };
    if (!isPossible) return undefined;
    if (input.f === "release") return { owner: null, token };
    if (typeof output !== "number") return { owner: input.owner, token };
    return output > token ? { owner: input.owner, token: output } : undefined;
  },
  key: ({ owner, token }) => `${typeof owner} ${owner} ${token}`,
  partition: byKey,
  readOnly: wasRefused,
  describe: (input, output) => formatCall(input, [input.owner], output, typeof output === "number" || output === false),
  describeState: ({ owner, token }) =>
    (owner === null ? "free" : `held by ${json(owner)}`) + (Number.isFinite(token) ? `, last token ${token}` : ""),
};
