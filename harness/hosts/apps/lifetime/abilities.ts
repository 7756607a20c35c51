/** What a server does for good, and must do again after the faults. */

import type { Ability } from "../../../sim/servers/health.ts";
import type { Program } from "../../machine/process.ts";

/** An ability that a server has now. */
export interface PresentAbility extends Ability {
  /** It may end without any fault, so it is never required. But it can stand in for one that is. */
  readonly isIncidental?: boolean;
}

export const running: Ability = { kind: "running", name: "keep running" };

export const ready: Ability = { kind: "ready", name: "become ready" };

/** Not having finished as a job. It names the role, so that one job cannot stand in for another. */
export function working(role: string): Ability {
  return { kind: "working", name: `go on working as ${role}` };
}

/** Where the number of a port is not known. */
export const anyPort: Ability = { kind: "port", name: "listen on any port" };

export function listening(port: number, isUdp = false): Ability {
  return { kind: "port", name: `listen on ${isUdp ? "UDP " : ""}port ${port}`, port };
}

/** One ability for each process. Those of one program are numbered, with the incidental ones last. */
export function runningPrograms(programs: readonly Program[]): PresentAbility[] {
  const counts = new Map<string, number>();
  return programs
    .toSorted((a, b) => Number(a.isIncidental) - Number(b.isIncidental))
    .map(({ name, isIncidental }) => {
      const nth = (counts.get(name) ?? 0) + 1;
      counts.set(name, nth);
      return { kind: "program", name: `run ${name}${nth > 1 ? ` ${nth} times` : ""}`, isIncidental };
    });
}
