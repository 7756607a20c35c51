/** Which servers are members, as far as the operator can know from the responses to its requests. */

import type { NodeId } from "../../protocol.ts";
import type { Standing } from "../model/membership.ts";

/** An immutable value, so that a change can be checked against the limits before it is made. */
export class Roster {
  /** The servers that are certainly members. Only these servers must serve clients and pass the final checks. */
  readonly members: readonly NodeId[];
  private readonly standings: ReadonlyMap<NodeId, Standing>;

  constructor(standings: ReadonlyMap<NodeId, Standing>) {
    this.standings = standings;
    this.members = Object.freeze(this.all("member"));
  }

  /** Undefined for a node of another role. */
  standingOf(node: NodeId): Standing | undefined {
    return this.standings.get(node);
  }

  all(...standings: readonly Standing[]): NodeId[] {
    return [...this.standings].flatMap(([server, standing]) => (standings.includes(standing) ? [server] : []));
  }

  /** The members, and the servers whose change is open. */
  get possibleMembers(): readonly NodeId[] {
    return this.all("member", "joining", "leaving");
  }

  /** The servers whose change is open. */
  get undecided(): readonly NodeId[] {
    return this.all("joining", "leaving");
  }

  with(server: NodeId, standing: Standing): Roster {
    return new Roster(new Map(this.standings).set(server, standing));
  }

  /** Whether the cluster can work without the `lost` servers, however the open changes end. `limit` takes a number of members. */
  survives(lost: ReadonlySet<NodeId>, limit: (members: number) => number): boolean {
    const lostMembers = this.members.filter((server) => lost.has(server)).length;
    const lostUndecided = this.undecided.filter((server) => lost.has(server)).length;
    // A healthy server only helps, so in the worst outcomes no healthy server with an open change is a member.
    for (let included = 0; included <= lostUndecided; included++)
      if (lostMembers + included > limit(this.members.length + included)) return false;
    return true;
  }
}
