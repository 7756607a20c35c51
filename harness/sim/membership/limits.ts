/** Keeps membership changes and permanent faults, taken together, within what the protocol declares that it tolerates. */

import type { NodeId, Tolerance } from "../../protocol.ts";
import type { FaultId } from "../model/fault-target.ts";
import type { Roster } from "./roster.ts";

/** Given if the members of a role change during the run. Its functions take a number of members of that role. */
export interface MembershipOptions {
  readonly role: string;
  /** Whether clients perform the requests. Otherwise the servers get them as orders. */
  readonly isThroughClients?: boolean;
  /** The minimum and the maximum number of members. */
  readonly min: number;
  readonly max: number;
  tolerates(members: number): Tolerance;
  survivesWithout(members: number): number;
  /** Whether a fault is neither a membership change nor something that the normal network does. */
  isDisruptive(id: FaultId): boolean;
}

/** The durable state that faults have destroyed so far. */
interface Damage {
  isBeyond(tolerance: Tolerance): boolean;
  hasLostState(server: NodeId): boolean;
}

export class MembershipLimits {
  private readonly options: MembershipOptions;
  private readonly initialSize: number;
  private readonly damage: Damage;
  /** Servers that stay unavailable permanently. */
  private readonly gone = new Set<NodeId>();

  constructor(options: MembershipOptions, initialSize: number, damage: Damage) {
    this.options = options;
    this.initialSize = initialSize;
    this.damage = damage;
  }

  /**
   * How much durable state may be lost. A server that loses its disk falls back to the initial members, even after its removal. So
   * growth does not raise the limit, and a removed server still counts against it.
   */
  toleranceOf({ members }: Roster): Tolerance {
    return this.options.tolerates(Math.min(this.initialSize, members.length));
  }

  /** Whether the system can be expected to work with this roster, after the damage that faults have done so far. */
  allows(roster: Roster): boolean {
    const { min, max, survivesWithout } = this.options;
    return (
      roster.members.length >= Math.max(1, min) &&
      roster.possibleMembers.length <= max &&
      roster.survives(this.gone, survivesWithout) &&
      !this.damage.isBeyond(this.toleranceOf(roster))
    );
  }

  /** Whether the open changes may be unable to end. A change that waits for a lost server also blocks the other changes. */
  excusesOpenChanges(roster: Roster): boolean {
    return !this.allows(roster) || roster.undecided.some((server) => this.gone.has(server) || this.damage.hasLostState(server));
  }

  /**
   * Records that the server stays unavailable permanently. Returns false instead if the members could not work without that
   * server, unless `beyond` is set.
   */
  tryToLose(server: NodeId, roster: Roster, beyond: boolean): boolean {
    if (!beyond && !roster.survives(new Set(this.gone).add(server), this.options.survivesWithout)) return false;
    this.gone.add(server);
    return true;
  }
}
