/**
 * Finds the servers that run after the heal, but open their ports for clients too late for a `settle` that the scenario states.
 *
 * Clients send nothing until the ports are open, so no request shows that. The deadline has certainly been missed only if no server at all
 * could be reached meanwhile. Otherwise the other servers may have served the clients.
 */

import type { Ability } from "../../../sim/servers/health.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { WatchedServer } from "./servers.ts";
import { isEssential } from "./shortfalls.ts";

const listens = (server: WatchedServer): boolean => server.hasProcess && server.abilities().some(({ kind }) => kind === "port");

export class LateStarts {
  private readonly fromUs: number;
  private readonly limitUs: number;
  /** Since when each running server has lacked its port, in µs. */
  private closedSinceUs = new Map<WatchedServer, number>();
  /** Since when no server could be reached, in µs. */
  private outageSinceUs: number | undefined;
  /** The late servers, and whether no other one could be reached. */
  private readonly late = new Map<WatchedServer, boolean>();

  /** `fromUs`: when the waits that the faults have caused are over. `limitUs`: `settle` and the duration of a start without faults. */
  constructor(fromUs: number, limitUs: number) {
    this.fromUs = fromUs;
    this.limitUs = limitUs;
  }

  /** Call it after every event. `lacks`: the ports that servers have without faults, and lack now. */
  look(nowUs: number, servers: readonly WatchedServer[], lacks: readonly { server: WatchedServer; ability: Ability }[]): void {
    const isOverdue = (sinceUs = nowUs): boolean => nowUs - Math.max(sinceUs, this.fromUs) > this.limitUs;
    for (const [server, sinceUs] of this.closedSinceUs)
      if (isOverdue(sinceUs)) this.late.set(server, this.late.get(server) === true || isOverdue(this.outageSinceUs));

    const closed = lacks.flatMap(({ server, ability }) => {
      const isForClients = ability.kind === "port" && (isEssential(server, ability) || !listens(server));
      return server.hasProcess && isForClients ? server : [];
    });
    this.closedSinceUs = new Map(closed.map((server) => [server, this.closedSinceUs.get(server) ?? nowUs]));
    const isOutage = closed.length > 0 && servers.every((server) => closed.includes(server) || !listens(server));
    this.outageSinceUs = isOutage ? (this.outageSinceUs ?? nowUs) : undefined;
  }

  /** Call it when the ports are open. */
  report(atUs: number): void {
    for (const [{ id, role }, isOutage] of this.late) {
      const late = `${role} opened its port only after the time that \`settle\` allows`;
      if (isOutage)
        recordObservation("late-start", `${late}, and no other server could be reached`, {
          place: role,
          atUs,
          data: { node: id },
        });
      else recordObservation("unconfirmed-recovery", `whether other servers served the clients in time, because ${late}`);
    }
  }
}
