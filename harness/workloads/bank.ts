/** bank: clients transfer money between accounts and read all balances at once; the total must never change. */

import * as fc from "fast-check";
import { z } from "zod";
import { anomalyChecker } from "../check/checkers/consistency.ts";
import type { Model } from "../check/model.ts";
import { checkBankTotal } from "../check/weak/bank.ts";
import { checkTimed, generateTimed, timed, withinUs } from "./timed.ts";
import type { Op, Workload } from "./workload.ts";

/** What an account holds before the first transfer, so that servers need no list of accounts. */
export const initialBalance = 100;
/** Half of that: most transfers find their funds, and a few do not. */
const largestAmount = initialBalance / 2;

/** Returns true (committed) or false (refused: the funds were missing, or it was aborted; it never happens). */
export type Transfer = {
  readonly f: "transfer";
  readonly from: string;
  readonly to: string;
  readonly amount: number;
};

/** Of all accounts at one moment. Returns their balances; one that was aborted is a `fail`. */
type Read = { readonly f: "read"; readonly accounts: readonly string[] };

export type BankOp = Transfer | Read;

/** By account. */
export type Balances = Readonly<Record<string, number>>;

interface Settings {
  readonly accounts: number;
  readonly transfers: number;
  readonly reads?: number | undefined;
  readonly within: string;
}

/**
 * The bank is one object with all its accounts: a read sees one moment of all of them. The state holds the accounts that
 * were touched. A transfer that returned false changed nothing, whatever it found: servers may always abort.
 */
export const bankModel: Model<Balances, BankOp, unknown> = {
  name: "bank",
  init: {},

  step(state, input, output) {
    if (input.f === "read") return output === undefined || matchesBalances(state, input.accounts, output) ? state : undefined;
    if (output === false) return state;
    const { from, to, amount } = input;
    if (output !== undefined && output !== true) return undefined;
    if (balance(state, from) < amount) return output === true ? undefined : state;
    const debited = { ...state, [from]: balance(state, from) - amount };
    return { ...debited, [to]: balance(debited, to) + amount };
  },

  key: (state) =>
    Object.keys(state)
      .filter((account) => state[account] !== initialBalance)
      .sort()
      .map((account) => `${account}=${state[account]}`)
      .join(" "),

  readOnly: (input, output) => input.f === "read" || output === false,

  answer: (state, input) =>
    input.f === "read" && Object.fromEntries(input.accounts.map((account) => [account, balance(state, account)])),

  describe,
};

function balance(state: Balances, account: string): number {
  return state[account] ?? initialBalance;
}

function matchesBalances(state: Balances, accounts: readonly string[], output: unknown): boolean {
  if (typeof output !== "object" || output === null) return false;
  const read = output as Balances;
  return Object.keys(read).length === accounts.length && accounts.every((account) => read[account] === balance(state, account));
}

export const bank: Workload<Settings> = {
  name: "bank",
  doc: `Clients move money between accounts, each of which holds ${initialBalance} at first, and read all of them at one moment.`,
  schema: z.strictObject({
    accounts: z
      .int({ error: "expected a count of accounts such as 6" })
      .min(2)
      .max(1_000)
      .default(6)
      .describe("how many accounts: a1, a2 and so on (default 6)"),
    transfers: z
      .int({ error: "expected a count of transfers such as 20" })
      .min(1)
      .max(100_000)
      .describe("how many transfers all clients make in total, not counting reads"),
    reads: z
      .int({ error: "expected a count of reads such as 10" })
      .min(0)
      .max(100_000)
      .optional()
      .describe("how many reads of all accounts there are in addition to the transfers (default: half as many)"),
    within: timed.within,
  }),

  withinUs,
  check: checkTimed,

  draw({ accounts: count, transfers, reads = Math.ceil(transfers / 2), within }, clients) {
    const accounts = accountNames(count);
    const transfer = fc.record({
      from: fc.nat({ max: count - 1 }),
      /** How far from `from`: never the same account. */
      further: fc.integer({ min: 1, max: count - 1 }),
      amount: fc.integer({ min: 1, max: largestAmount }),
    });
    const moves = generateTimed({ operations: transfers, within }, clients, transfer, (_number, { from, further, amount }) => ({
      f: "transfer",
      from: accounts[from]!,
      to: accounts[(from + further) % count]!,
      amount,
    }));
    const looks = generateTimed({ operations: reads, within }, clients, fc.constant(null), () => ({ f: "read", accounts }));
    return fc.tuple(moves, looks).map((both) =>
      both
        .flat()
        .sort((a, b) => a.atUs - b.atUs)
        .map((planned, i) => ({ ...planned, id: `o${i + 1}` })),
    );
  },

  /** A refused transfer counts as a response. A read succeeds only if no account is locked, which shows that no lock was left behind. */
  probes({ accounts: count }, client, round) {
    const accounts = accountNames(count);
    const first = Number(/\d+$/.exec(client)?.[0] ?? 0) + round;
    return [
      { f: "transfer", from: accounts[first % count]!, to: accounts[(first + 1) % count]!, amount: 1 },
      { f: "read", accounts },
    ];
  },

  model: bankModel as Model<unknown, Op, unknown>,

  checkers: [
    anomalyChecker(
      { name: "bank-total", demands: "Every read finds the same total, and no negative balance.", onRequest: true },
      (op, result) => describe(op as BankOp, result),
      ({ history }) => {
        const read = history.find(({ input }) => input.f === "read")?.input as Read | undefined;
        return checkBankTotal(history, read && initialBalance * read.accounts.length);
      },
    ),
  ],

  simpler: (op) => (op.f === "transfer" && op["amount"] !== 1 ? [{ ...op, amount: 1 }] : []),

  /** In Jepsen's words. */
  history(op, result) {
    const operation = op as BankOp;
    if (operation.f === "read") return { f: "read", value: result ?? null, ok: true };
    const { from, to, amount } = operation;
    return { f: "transfer", value: { from, to, amount }, ok: result !== false };
  },

  describe: (op, result) => describe(op as BankOp, result),
};

function describe(op: BankOp, result: unknown): string {
  if (op.f === "read") return result === undefined ? "read all" : `read all -> ${formatBalances(result)}`;
  const resultText = result === undefined ? "" : result === false ? " -> refused" : " -> ok";
  return `transfer ${op.amount} from ${op.from} to ${op.to}${resultText}`;
}

/** "a1 95, a2 105" */
function formatBalances(result: unknown): string {
  if (typeof result !== "object" || result === null) return String(result);
  return Object.entries(result)
    .map(([account, value]) => `${account} ${String(value)}`)
    .join(", ");
}

function accountNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `a${i + 1}`);
}
