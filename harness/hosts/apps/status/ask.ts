/** Calls an app's `status` for one server, and checks its result. */

import type { NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { type ServerStatus, serverRoles } from "../../../sim/servers/roles.ts";
import { withTimeout } from "../timers.ts";
import type { ClientProcess, StatusMachine } from "./machine.ts";

interface StatusRequest {
  readonly server: NodeId;
  readonly port: number;
  readonly needsDetails: boolean;
}

/** Undefined if the server does not respond, or does not speak the protocol. */
export type AskStatus = (request: StatusRequest) => Promise<ServerStatus | undefined>;

/** `servers`: those of the clients' role. */
export function statusAsker(
  { proc, app }: ClientProcess,
  machine: StatusMachine,
  servers: readonly NodeId[],
  timeoutMs: number,
): AskStatus {
  const { id: client, ctx } = machine;
  const nodes = (role?: string): readonly NodeId[] => ctx.nodes(role);
  const nodeOf = (host: string): NodeId | undefined => {
    if (host === machine.address(client)) return client;
    // Loopback leads to the caller, but a server means itself by it.
    const node = machine.resolve(host);
    return node === client ? undefined : node;
  };
  return async ({ server, ...request }) => {
    const ask = (signal: AbortSignal): unknown => app.status!(server, { ...request, servers, client, nodes, nodeOf, signal });
    const result = await withTimeout(proc, timeoutMs, ask).catch(() => undefined);
    if (result === undefined || result === null) return undefined;
    const status = plainStatus(result);
    if (status !== undefined) return { ...status, follows: status.follows && (nodeOf(status.follows) ?? status.follows) };
    const expected = `an object whose role is one of ${serverRoles.join(", ")}`;
    const found = JSON.stringify(result);
    machine.escaped(
      new CannotHostError(`\`status\` must return undefined or ${expected}, but for ${server} it returned ${found}`),
    );
    return undefined;
  };
}

/** Only the known fields, as plain data. Undefined without a known role. */
function plainStatus(result: unknown): ServerStatus | undefined {
  const { role, follows, product, version, guarantee, advice } = Object(result) as ServerStatus;
  if (!serverRoles.includes(role)) return undefined;
  const texts = (fields: object): Record<string, string> =>
    Object.fromEntries(Object.entries(fields).flatMap(([name, value]) => (value ? [[name, String(value)]] : [])));
  return { role, ...texts({ follows, product, version, guarantee }), ...(advice && { advice: texts(advice) }) };
}
