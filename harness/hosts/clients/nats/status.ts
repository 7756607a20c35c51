/** Asks NATS servers for their roles in the test's stream. Only the stream's leader describes it, so each server is asked what it can reach. */

import type * as JetStream from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import type { Address, Greeting, Identifiable } from "../routes.ts";
import { adviceOf, statusThrough } from "../status.ts";

/** The server speaks first. Its port for routes does too, but gives no `client_id`. */
export const greeting: Greeting = {
  request: "",
  matches: (response) =>
    response.startsWith("INFO {") && (response.includes("\n") ? response.includes('"client_id"') : undefined),
  precedesTls: true,
};

/** Whether the server has `handshake_first`, and so sends nothing in plain text. */
export const handshakesFirst = ({ options }: Target): boolean => options["handshakeFirst"] === "true";

/** A leader that is paused or cut off never responds. The wait for it is this long, or longer in a network that was slow before the faults. */
const minWaitMs = 400;
const streamNotFound = 10_059;

type StreamInfo = Partial<JetStream.StreamInfo> & { readonly error?: { readonly err_code: number } };

/** What is known of a server that has a replica of the stream. */
interface Member {
  readonly waitMs: number;
  readonly wasCurrent: boolean;
}

function detailsOf({ config }: StreamInfo): Pick<ServerStatus, "guarantee" | "advice"> {
  const replicas = config?.num_replicas ?? 1;
  return {
    guarantee:
      replicas === 1
        ? "a copy on the stream's only server"
        : `a copy on ${Math.floor(replicas / 2) + 1} of the stream's ${replicas} servers`,
  };
}

/** Only the system account may read the server's settings, so the sentence has a condition. NATS 2.10 added this one. */
function adviceFor(version: string): ServerStatus["advice"] {
  const hasSetting = !/^(?:[01]\.|2\.\d\.)/.test(version);
  return adviceOf({
    "power-cut":
      hasSetting && "Unless the jetstream block has sync_interval: always, a message is acknowledged before it is on disk.",
  });
}

export function natsStatus(target: Target, stream: string, open: Identifiable<NatsConnection>["open"]): StatusFunction {
  const members = new Map<string, Member>();
  /** By the names that the servers give themselves. */
  const nodes = new Map<string, string>();

  /** Returns undefined if no leader responds, although the server does. */
  async function describe(connection: NatsConnection, timeout: number): Promise<StreamInfo | undefined> {
    try {
      return (await connection.request(`$JS.API.STREAM.INFO.${stream}`, "", { timeout })).json<StreamInfo>();
    } catch {
      await connection.flush();
      return undefined;
    }
  }

  async function ask(connection: NatsConnection, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const { server_name: name, version, jetstream } = connection.info!;
    nodes.set(name, host);
    const product = asked.needsDetails && { product: "NATS", version };
    const member = members.get(host);
    if (jetstream !== true && member === undefined) return connection.flush().then(() => ({ role: "none", ...product }));
    const startMs = performance.now();
    const info = await describe(connection, member?.waitMs ?? 600_000);
    const { leader, replicas = [] } = info?.cluster ?? { leader: info?.config && name };
    const replica = replicas.find((one) => one.name === name);
    if (leader !== name && replica === undefined) {
      if (member !== undefined) return { role: "detached" };
      return leader !== undefined || info?.error?.err_code === streamNotFound ? { role: "none", ...product } : undefined;
    }
    const isCurrent = leader === name || (leader !== undefined && replica?.current === true);
    members.set(host, {
      waitMs: member?.waitMs ?? Math.max(minWaitMs, Math.ceil(3 * (performance.now() - startMs))),
      wasCurrent: isCurrent,
    });
    const details = product && { ...product, ...detailsOf(info!), advice: adviceFor(version) };
    if (leader === name) return { role: "primary", ...details };
    if (leader === undefined) return { role: "detached", ...details };
    // A replica is not current for a moment during each write.
    return { role: isCurrent || member?.wasCurrent ? "replica" : "detached", follows: nodes.get(leader) ?? leader, ...details };
  }

  async function identify({ info }: NatsConnection) {
    return { clientHost: info?.client_ip, port: info?.port, id: info?.server_id };
  }

  return statusThrough({ greeting: { ...greeting, precedesTls: !handshakesFirst(target) }, open, identify, ask }, target);
}
