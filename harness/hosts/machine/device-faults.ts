/** Carries out the faults that strike the disk or the connections of a machine, and not its process. */

import type { BreakOrder, DamageOrder, MachineContext } from "../../sim/servers/machine.ts";
import { damageFile } from "./disk/damage.ts";
import type { Files } from "./disk/files.ts";
import type { Segment, TcpStack } from "./network/tcp.ts";

/** Returns a description of the damage, if there was any. */
export function damageDisk(files: Files, { damage, draw }: DamageOrder): string | undefined {
  // The writes of a fault are no steps of the process.
  const { steps } = files;
  files.steps = undefined;
  const description = damageFile(files, damage, draw);
  files.steps = steps;
  return description;
}

export function breakConnections(ctx: MachineContext, tcp: TcpStack, order: BreakOrder): void {
  const { peer, heard, arriving } = order;
  const inTransit = arriving as readonly Segment[];
  const log = (line: string): void => ctx.logEvent(line, { kind: "break", peer });
  const count = tcp.breakWith(peer, heard, inTransit, (bytes, of) =>
    log(`only ${bytes} of ${of} bytes from ${peer} arrive before the connection breaks`),
  );
  if (count === 1) log(`the connection with ${peer} breaks`);
  else if (count > 1) log(`${count} connections with ${peer} break`);
}
