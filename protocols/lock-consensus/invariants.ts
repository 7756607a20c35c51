/** The properties of the lock in the log, in addition to those of every lock. */

import type { FactSource, Invariant, Ms, Sending } from "../../harness/protocol.ts";
import {
  type AcceptedFact,
  type AcquiredFact,
  doubt,
  type LeftFact,
  mutualExclusion,
  noLostWrite,
  type Owner,
  tokensGrow,
} from "../locking/index.ts";
import { isSame } from "../monitoring/index.ts";
import type { Ask, GrantedFact, LockOp, RefusedFact } from "./messages.ts";

/** All replicas must apply the log with the same result, so their own clocks must not influence it. */
const oneGrantAToken: Invariant = {
  name: "one grant a token",
  states: "All servers grant a token to the same owner, and no owner gets two tokens.",
  monitor(_cluster, fail) {
    const owners = new Map<number, { readonly owner: Owner; readonly node: string }>();
    const tokens = new Map<Owner, number>();
    return {
      facts: {
        granted({ owner, token }: GrantedFact, { node }: FactSource): void {
          const known = owners.get(token);
          if (known !== undefined && known.owner !== owner)
            fail(
              `${node} granted the lock to ${owner} with the token ${token}, with which ${known.node} had granted it to ${known.owner}.`,
              "token-granted-twice",
              { node, owner, token, otherNode: known.node, otherOwner: known.owner },
            );
          const other = tokens.get(owner);
          if (other !== undefined && other !== token)
            fail(
              `${node} granted the lock to ${owner} with the token ${token}, but ${owner} already had the token ${other}.`,
              "owner-granted-again",
              { node, owner, token, otherToken: other },
            );
          owners.set(token, { owner, node });
          tokens.set(owner, token);
        },
      },
    };
  },
};

/** Checked when a server grants the lock: the next holder's client may learn of it later, or never. */
const leaseIsKept: Invariant = {
  name: "lease is kept",
  states: "The lock is not granted to another client while its holder relies on its lease.",
  monitor(_cluster, fail) {
    const granted = new Set<Owner>();
    let holder: { readonly owner: Owner; readonly untilMs: Ms } | undefined;
    return {
      facts: {
        acquired({ owner, leftMs }: AcquiredFact, { atMs }: FactSource): void {
          holder = { owner, untilMs: atMs + leftMs * (1 - doubt) };
        },
        left(_fact: LeftFact, { node }: FactSource): void {
          if (holder?.owner.startsWith(`${node}#`)) holder = undefined;
        },
        /** Every server states each grant, and again after a restart. The first statement counts. */
        granted({ owner }: GrantedFact, { node, atMs }: FactSource): void {
          if (granted.has(owner)) return;
          granted.add(owner);
          if (holder === undefined || holder.owner === owner || holder.untilMs <= atMs) return;
          fail(
            `${node} granted the lock to ${owner}, while ${holder.owner} held it with ${Math.ceil(holder.untilMs - atMs)} ms of its lease left.`,
            "granted-within-lease",
            { node, owner, holder: holder.owner, leftMs: Math.ceil(holder.untilMs - atMs) },
          );
        },
      },
    };
  },
};

/**
 * Executes the log once more, by rules of its own. A server that ends a lease or a grant wrongly is found with the next one, whether or not the
 * holder still relied on its lease.
 */
const grantedByTheLog: Invariant = {
  name: "granted by the log",
  lemma: true,
  states:
    "The lock is granted only after the log has ended the previous grant: by the holder's release, or by an expiry that names its latest extension. Every change is answered with its result in the log.",
  monitor(_cluster, fail) {
    const asked = new Map<string, Command>();
    const serials = new Map<string, number>();
    const granted = new Set<Owner>();
    const checked = new Set<Owner>();
    /** The command that a server has just applied. */
    let latest: { readonly node: string; readonly index: number; readonly op: LockOp | undefined } | undefined;
    let applied = 0;
    let grants = 0;
    let held: { readonly owner: Owner; readonly token: number; extensions: number } | undefined;
    /** By the id of the command. */
    const results = new Map<string | null, unknown>();
    const execute = (op: LockOp): unknown => {
      if (op.f === "acquire") {
        if (held !== undefined) return { taken: held.token };
        grants += 1;
        held = { owner: op.owner, token: grants, extensions: 0 };
        granted.add(op.owner);
        return { granted: grants };
      }
      if (op.f === "extend" && held?.owner === op.owner) held.extensions += 1;
      else if (op.f === "release" && held?.owner === op.owner) held = undefined;
      else if (op.f === "expire" && held?.token === op.token && held.extensions === op.extensions) held = undefined;
      else return false;
      return true;
    };
    return {
      facts: {
        applied({ index, request }: { index: number; request: string | null }, { node }: FactSource): void {
          const command = request === null ? undefined : (asked.get(request) ?? expiryOf(request));
          latest = { node, index, op: command?.op };
          if (index !== applied + 1) return;
          applied = index;
          // A command may be in the log twice, and is executed once.
          if (command === undefined || command.serial <= (serials.get(command.client) ?? 0)) return;
          serials.set(command.client, command.serial);
          results.set(request, execute(command.op));
        },
        /** Only that of a command, not of a snapshot; and only if all commands before it are known, as a crash may take facts along. */
        granted({ owner }: GrantedFact, { node }: FactSource): void {
          const isOfCommand = latest?.node === node && latest.op?.f === "acquire" && latest.op.owner === owner;
          if (!isOfCommand || latest!.index > applied || checked.has(owner)) return;
          checked.add(owner);
          if (granted.has(owner) || held === undefined) return;
          fail(
            `${node} granted the lock to ${owner}, but according to the log ${held.owner} still has it, with ${held.extensions} extensions.`,
            "still-held",
            { node, owner, holder: held.owner, extensions: held.extensions },
          );
        },
      },
      messages: {
        ask: ({ id, serial, op }: Ask, { from: client }: Sending): void => void asked.set(id, { client, serial, op }),
        answer({ id, result }: { readonly id: string; readonly result: unknown }, { from: node }: Sending): void {
          const f = asked.get(id)?.op.f;
          if (f === undefined || f === "holder" || isSame(result, results.get(id))) return;
          const due = results.has(id)
            ? `its result in the log is ${JSON.stringify(results.get(id))}`
            : "no server has applied it";
          fail(`${node} answered the ${f} ${id} with ${JSON.stringify(result)}, but ${due}.`, "other-result", { node, f, id });
        },
      },
    };
  },
};

interface Command {
  readonly client: string;
  readonly serial: number;
  readonly op: LockOp;
}

/** "expiry#3.2": the servers' own command, for the third grant after its second extension. */
function expiryOf(request: string): Command | undefined {
  const [client, numbers] = request.split("#");
  if (client !== "expiry" || numbers === undefined) return undefined;
  const [token = 0, extensions = 0] = numbers.split(".").map(Number);
  return { client, serial: token * 2 ** 20 + extensions, op: { f: "expire", token, extensions } };
}

const refusesOnlyTheStale: Invariant = {
  name: "refuses only the stale",
  states: "The resource rejects a write only if it has accepted one of a later holder.",
  monitor(_cluster, fail) {
    const order: Owner[] = [];
    let newest = -1;
    return {
      facts: {
        acquired({ owner }: AcquiredFact): void {
          if (!order.includes(owner)) order.push(owner);
        },
        accepted({ owner }: AcceptedFact): void {
          newest = Math.max(newest, order.indexOf(owner));
        },
        refused({ owner }: RefusedFact, { node }: FactSource): void {
          const place = order.indexOf(owner);
          if (place < newest) return;
          const last = newest < 0 ? "nobody's" : `that of ${order[newest]}`;
          fail(
            `${node} refused the write of ${owner}, though it had accepted ${last} and none of a later holder.`,
            "refused-newest",
            { node, owner, accepted: last },
          );
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  mutualExclusion,
  noLostWrite,
  tokensGrow,
  oneGrantAToken,
  leaseIsKept,
  grantedByTheLog,
  refusesOnlyTheStale,
];
