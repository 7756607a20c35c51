/** Connections to NATS servers, and the test's stream behind them. */

import type * as JetStream from "@nats-io/jetstream";
import type * as Transport from "@nats-io/transport-node";
import { NotDone } from "../../common/define.ts";
import { PermanentError } from "../errors.ts";
import { isOlder, lacking } from "../needs.ts";
import type { Address } from "../routes.ts";
import type { Target } from "../target.ts";
import { withTls } from "../tls.ts";
import { needs } from "./needs.ts";
import { handshakesFirst } from "./status.ts";

export interface Drivers {
  readonly "@nats-io/transport-node": typeof Transport;
  readonly "@nats-io/jetstream": typeof JetStream;
}

/** The driver needs a timeout. The scenario's own comes first, and closes the connection. */
export const driverTimeoutMs = 600_000;
/** How long a consumer outlives the read that has created it, in ns. */
const consumerLifetimeNs = 5e9;

/** The stream has checked the expected sequence, and has not stored the message: JSStreamWrongLastSequenceErrF, and its form without a number. */
const wrongSequenceCodes = [10071, 10164];

/** Converts the error of a publish. Timeouts and storage errors stay unknown outcomes, as other replicas may have the message. */
export function errorOfPublish(error: unknown): unknown {
  for (let at = error; at instanceof Error; at = at.cause) {
    // A server sends this status only if it has delivered the message to nobody: see processInboundClientMsg in server/client.go.
    if (at.name === "NoResponders") return new NotDone("no responders: the server knows no leader of the stream");
    if (wrongSequenceCodes.includes((at as JetStream.JetStreamApiError).code))
      return new NotDone("the key has changed since it was read");
  }
  return error;
}

export interface Entry {
  readonly key: string;
  readonly sequence: number;
  readonly value: unknown;
}

/** The stream, through a connection to one server. */
export class Stream {
  readonly name: string;
  readonly connection: Transport.NatsConnection;
  private readonly manager: JetStream.JetStreamManager;
  private readonly client: JetStream.JetStreamClient;

  constructor(name: string, connection: Transport.NatsConnection, manager: JetStream.JetStreamManager) {
    this.name = name;
    this.connection = connection;
    this.manager = manager;
    this.client = manager.jetstream();
  }

  get isClustered(): boolean {
    return Boolean(this.connection.info?.cluster);
  }

  /** Does nothing if the stream exists with the same settings. */
  async create(replicas: number): Promise<void> {
    const { name } = this;
    try {
      await this.manager.streams.add({ name, subjects: [`${name}.>`], storage: "file", num_replicas: replicas });
    } catch (cause) {
      const advice = "name only the servers of one JetStream cluster, or set the option `replicas`";
      throw new Error(`cannot create a stream with ${replicas} replicas (${advice})`, { cause });
    }
  }

  /** @throws if a replica has not caught up with the leader */
  async checkReplicas(replicas: number): Promise<void> {
    const { cluster } = await this.manager.streams.info(this.name);
    const current = 1 + (cluster?.replicas?.filter((replica) => replica.current).length ?? 0);
    if (current < replicas) throw new Error(`only ${current} of the ${replicas} replicas of the stream are current`);
  }

  /** Returns the message's sequence. `expected`: that of the key's last message, or 0 if it must have none. */
  async write(key: string, value: unknown, expected?: number): Promise<number> {
    const options = expected === undefined ? {} : { expect: { lastSubjectSequence: expected } };
    return this.publish(`data.${key}`, JSON.stringify(value), options);
  }

  /** Appends a unique message that no read returns. */
  async mark(): Promise<{ readonly marker: string; readonly sequence: number }> {
    const marker = crypto.randomUUID();
    return { marker, sequence: await this.publish("marker", marker) };
  }

  /** Any replica may serve a read, and may be behind. So this appends a marker, and counts only once the replica has delivered that. */
  async read(): Promise<Entry[]> {
    const { marker, sequence } = await this.mark();
    const settings = { ack_policy: "none", mem_storage: true, num_replicas: 1, inactive_threshold: consumerLifetimeNs } as const;
    const consumer = this.client.consumers.getConsumerFromInfo(await this.manager.consumers.add(this.name, settings));
    const prefix = `${this.name}.data.`;
    const entries: Entry[] = [];
    let count = 0;
    for await (const message of await consumer.fetch({ max_messages: sequence, expires: 30_000 })) {
      // NATS drops messages while a route between two servers is down. That is no loss in the stream.
      if (message.info.deliverySequence !== ++count) throw new Error("a message was dropped on its way to the consumer");
      if (message.string() === marker) return entries;
      if (message.subject.startsWith(prefix))
        entries.push({ key: message.subject.slice(prefix.length), sequence: message.seq, value: message.json() });
    }
    throw new Error("the consumer has not delivered the latest message");
  }

  /** `subject` follows the stream's name. Returns the message's sequence. */
  async publish(
    subject: string,
    data: Transport.Payload,
    options: Partial<JetStream.JetStreamPublishOptions> = {},
  ): Promise<number> {
    if (this.connection.isClosed()) throw new NotDone("the server has closed the connection");
    try {
      // For the driver, `retries` counts the attempts.
      return (await this.client.publish(`${this.name}.${subject}`, data, { ...options, retries: 1 })).seq;
    } catch (error) {
      throw errorOfPublish(error);
    }
  }
}

/** A password alone is a token. */
function credentialsOf({ user, password }: Target): Transport.ConnectionOptions {
  if (password === undefined) return {};
  return user === undefined ? { token: password } : { user, pass: password };
}

/** The connection is closed when `signal` aborts. It neither reconnects, nor learns of other servers. */
export function connect(
  drivers: Drivers,
  target: Target,
  address: Address,
  signal: AbortSignal,
  more: Transport.ConnectionOptions = {},
): Promise<Transport.NatsConnection> {
  return withTls(target, address, signal, (tls) => {
    // Without null, the driver uses TLS wherever the server offers it.
    const options = { tls: tls === undefined ? null : { ...tls, handshakeFirst: handshakesFirst(target) } };
    return connectWith(drivers, target, address, signal, {
      ...options,
      ...more,
    } as Transport.ConnectionOptions);
  });
}

async function connectWith(
  drivers: Drivers,
  target: Target,
  { host, port }: Address,
  signal: AbortSignal,
  more: Transport.ConnectionOptions,
): Promise<Transport.NatsConnection> {
  signal.throwIfAborted();
  const connecting = drivers["@nats-io/transport-node"].connect({
    ...credentialsOf(target),
    servers: `${host}:${port}`,
    reconnect: false,
    ignoreClusterUpdates: true,
    ...more,
  });
  return new Promise<Transport.NatsConnection>((connected, failed) => {
    connecting.then(connected, failed);
    signal.addEventListener("abort", () => {
      connecting.then((late) => late.close()).catch(() => {});
      failed(signal.reason);
    });
  });
}

export const streamOf = ({ path }: Target): string => path ?? "seedquake";

export async function open(drivers: Drivers, target: Target, server: string, signal: AbortSignal): Promise<Stream> {
  const connection = await connect(drivers, target, { host: server, port: target.portOf(server) }, signal);
  if (connection.info?.jetstream !== true) {
    const version = connection.info?.version;
    await connection.close();
    if (version !== undefined && isOlder(version, "2.2")) throw lacking(needs.server.version, `it has found ${version}`);
    throw new PermanentError(`JetStream is not enabled on ${server}; start the server with --jetstream`);
  }
  const options = { checkAPI: false, timeout: driverTimeoutMs };
  return new Stream(streamOf(target), connection, await drivers["@nats-io/jetstream"].jetstreamManager(connection, options));
}
