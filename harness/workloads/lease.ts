/** lease: clients acquire, extend and release one lock that expires, and query its holder; every command is checked. */

import { z } from "zod";
import { anomalyChecker } from "../check/checkers/consistency.ts";
import type { Model } from "../check/model.ts";
import { checkLeases } from "../check/weak/leases.ts";
import { parseDuration } from "../text/units.ts";
import { duration } from "../text/units-schema.ts";
import { checkMix, checkTimed, generateKind, generateTimed, type Timed, timed, weight, withinUs } from "./timed.ts";
import type { Op, Workload } from "./workload.ts";

/** A client extends and releases what it acquired last, whether it still has it or not. */
export type LeaseOp =
  | { readonly f: "acquire" /** For how long, in ms. */; readonly lease: number }
  | { readonly f: "extend" }
  | { readonly f: "release" }
  | { readonly f: "holder" };

/** Acquire: the new fencing token, or the holder's. Extend and release: the token, and whether the command succeeded. */
type LeaseResult =
  { readonly granted: number } | { readonly taken: number } | { readonly token: number; readonly done: boolean } | number | null;

/** The greatest token that a response has shown, and whether the newest grant is over: released, or known to have run out. */
interface Lease {
  readonly token: number;
  readonly over: boolean;
  /** How many later grants there are, whose responses were lost. Absent if none. */
  readonly unseen?: number;
}

type Acquired = { readonly granted?: number; readonly taken?: number };
type Done = { readonly token: number; readonly done: boolean };

/**
 * A lock whose tokens grow, and whose grants may expire at any moment: `lease-lasts` checks when. The model learns of an expiry only from a
 * response, so the response to an extension or a query may end a grant, as a release does.
 */
const model: Model<Lease, LeaseOp, LeaseResult> = {
  name: "lease",
  init: { token: 0, over: true },
  step(state, { f }, output) {
    switch (f) {
      case "acquire":
        return applyAcquire(state, output as Acquired | undefined);
      case "extend":
      case "release":
        return applyExtendOrRelease(state, f, output as Done | undefined);
      case "holder":
        return applyHolderQuery(state, output as number | null | undefined);
    }
  },
  key: ({ token, over, unseen }) => (unseen === undefined ? (over ? -1 - token : token) : `${token} ${over} ${unseen}`),
  // No response can be predicted. Without this, a story would try true and false, which are none.
  answer: () => undefined,
  // Any response may show the token of an unseen grant. Without one, only an acquisition explains anything, as a grant may end anyway.
  readOnly: ({ f }, output) => f !== "acquire" && output === undefined,
};

const isNewer = (token: unknown, state: Lease): token is number => typeof token === "number" && token > state.token;

function applyAcquire(state: Lease, output: Acquired | undefined): Lease | undefined {
  if (output?.taken !== undefined) return applyHolderQuery(state, output.taken);
  const token = output?.granted ?? undefined;
  // Its outcome is unknown: had it been refused, it would have changed nothing.
  if (token === undefined) return { token: state.token, over: false, unseen: (state.unseen ?? 0) + 1 };
  return isNewer(token, state) ? { token, over: false } : undefined;
}

function applyExtendOrRelease(state: Lease, f: "extend" | "release", output: Done | undefined): Lease | undefined {
  // At most it has ended the newest grant, which may end at any moment anyway.
  if (output === undefined) return state;
  const { token, done } = output;
  const { over, unseen = 0 } = state;
  if (done) {
    const held = applyHolderQuery(state, token ?? 0);
    return held && { ...held, over: f === "release" };
  }
  if (!isNewer(token, state)) return token === state.token && unseen === 0 ? { token, over: true } : state;
  // Of several unseen grants it is taken to be the first, which rules out the least.
  if (unseen > 1) return { token, over, unseen: unseen - 1 };
  return unseen === 1 ? { token, over: true } : undefined;
}

function applyHolderQuery(state: Lease, holder: number | null | undefined): Lease | undefined {
  if (holder === undefined) return state;
  if (holder === null) return { ...state, over: true };
  if (state.over) return undefined;
  if (state.unseen === undefined) return holder === state.token ? state : undefined;
  return isNewer(holder, state) ? { token: holder, over: false } : undefined;
}

const lasts = anomalyChecker(
  {
    name: "lease-lasts",
    demands:
      "A lease lasts as long as it was granted for, from the request that got or last extended it, unless its holder gives it up.",
  },
  (op, result) => lease.describe(op, result),
  (recording) => checkLeases(recording.history, recording),
);

interface Settings extends Timed {
  readonly lease: string;
  readonly mix: Readonly<Record<LeaseOp["f"], number>>;
}

const usual = { acquire: 4, extend: 2, release: 2, holder: 2 };
const words = ["acquire", "extend", "release", "holder"] as const;

export const lease: Workload<Settings> = {
  name: "lease",
  doc: "Clients acquire, extend and release one lock that expires, and ask who holds it. Each command is recorded in the history, with its fencing token. Tokens must grow, and `lease-lasts` checks that no lease ends early.",
  schema: z.strictObject({
    ...timed,
    lease: duration.default("1s").describe("the length of the lease that a client requests (default 1s)"),
    mix: z
      .strictObject({
        acquire: weight.describe("weight of acquires"),
        extend: weight.describe("weight of extensions of the client's latest grant"),
        release: weight.describe("weight of releases of the client's latest grant"),
        holder: weight.describe("weight of queries for the holder"),
      })
      .default(usual)
      .describe(
        "the commands with their weights; one that is not named does not occur (default { acquire: 4, extend: 2, release: 2, holder: 2 })",
      ),
  }),
  withinUs,

  check(settings) {
    const problems = [...checkTimed(settings)];
    problems.push(...checkMix(settings.mix));
    if (parseDuration(settings.lease)! < 1_000)
      problems.push({
        path: ["lease"],
        code: "empty-workload",
        message: `a lease of ${settings.lease} expires before it is granted; expected 1ms or more`,
      });
    return problems;
  },

  draw(settings, clients) {
    const word = generateKind(words, settings.mix);
    return generateTimed(settings, clients, word, (_number, f) => ({ ...operation(settings, f) }));
  },

  /** A lease that is never released blocks only the next round. */
  probes: (settings) => [{ ...operation(settings, "acquire") }, { f: "release" }, { f: "holder" }],

  simpler: () => [],

  history(op, result) {
    const { f } = op as unknown as LeaseOp;
    if (result === undefined) return { f, value: f === "acquire" ? (op["lease"] ?? null) : null, ok: true };
    return { f, value: result, ok: !(isRefused(result) || (f === "acquire" && "taken" in (result as object))) };
  },

  describe(op, result) {
    const { f } = op as unknown as LeaseOp;
    const command = f === "holder" ? "query the holder" : f === "acquire" ? `acquire for ${op["lease"]}ms` : f;
    return `${command}${result === undefined ? "" : ` -> ${formatResult(result as LeaseResult)}`}`;
  },

  model: model as unknown as Model<unknown, Op, unknown>,
  checkers: [lasts],
};

function operation({ lease }: Settings, f: LeaseOp["f"]): LeaseOp {
  return f === "acquire" ? { f, lease: parseDuration(lease)! / 1_000 } : { f };
}

function isRefused(result: unknown): boolean {
  return typeof result === "object" && (result as { readonly done?: boolean } | null)?.done === false;
}

function formatResult(result: LeaseResult): string {
  if (result === null) return "none";
  if (typeof result === "number") return `token ${result}`;
  if ("granted" in result) return `token ${result.granted}`;
  if ("taken" in result) return `taken, token ${result.taken}`;
  if (result.token === 0) return "has none";
  return result.done ? `ok, token ${result.token}` : `token ${result.token} is over`;
}
