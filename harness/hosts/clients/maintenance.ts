/** The routine operations of an administrator, which built-in clients perform under `supports: [maintenance]`. */

import type { CopyEvidence, MaintenanceKind } from "../../workloads/servers/maintenance.ts";
import { NotDone, type Operation, type OperationContext } from "../common/define.ts";
import type { Target } from "./target.ts";

/** `connection` is the one that the workload uses for `server`, so it must be left as it was found. */
export interface MaintenanceContext<Drivers, Connection> extends OperationContext<unknown, Connection> {
  readonly drivers: Drivers;
  readonly target: Target;
}

/** One operation. By the server's own documentation, it changes nothing that the workload sees. */
interface MaintenanceOperation<Drivers, Connection, Result = unknown> extends MaintenanceKind {
  /** Default: with every connection string. */
  appliesTo?(target: Target): boolean;
  /**
   * Succeeds only if the server has done it, or has accepted to. Stories show a result that is a number or a short text.
   * @throws UnavailableError
   */
  perform(asked: MaintenanceContext<Drivers, Connection>, op: Operation): Promise<Result>;
}

/** A client's operations by their names. The standard disruptions use the three that are listed here. */
export interface MaintenanceTable<Drivers, Connection> {
  /** Hands the leadership of the test's data to another server, without losing a write. */
  readonly switchover?: MaintenanceOperation<Drivers, Connection>;
  /**
   * While the replica `op.server` is away: writes bulk data outside the workload's keys, and has the others drop as much of their log as
   * their own settings allow. Returns plain data, which `check-copy` gets as `op.before`.
   */
  readonly "recycle-log"?: MaintenanceOperation<Drivers, Connection>;
  /** After the replica `op.server` has caught up: whether it has needed more than the log. */
  readonly "check-copy"?: MaintenanceOperation<Drivers, Connection, CopyEvidence>;
  readonly [name: string]: MaintenanceOperation<Drivers, Connection> | undefined;
}

/** The kind of `recycle-log` and `check-copy`, which are sent only during an outage and after it. */
export const onlyForOutages = { maxPerRun: 0, needsPeers: true } as const satisfies MaintenanceKind;

/** The user has no right to an operation, or the servers do not offer it. A pass lists it as not tested; the message continues "because". */
export class UnavailableError extends NotDone {
  readonly isUnavailable = true;
}

/** Why a client that does not discover servers asks for no switchover. */
export const strandsClients = "`connect` names neither a proxy nor all members, so clients might not find the new primary";

/** In a simulated process, the seed decides. */
export const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(Math.random() * items.length)]!;

/** The operations that apply with this connection string, as plain data. */
export function kindsOf(table: MaintenanceTable<never, never> = {}, target: Target): Record<string, MaintenanceKind> {
  const kinds: Record<string, MaintenanceKind> = {};
  for (const [name, operation] of Object.entries(table)) {
    if (operation === undefined || operation.appliesTo?.(target) === false) continue;
    const { maxPerRun, needsPeers, needsCalm } = operation;
    kinds[name] = { maxPerRun, ...(needsPeers && { needsPeers }), ...(needsCalm && { needsCalm }) };
  }
  return kinds;
}
