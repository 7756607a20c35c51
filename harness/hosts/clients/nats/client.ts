/** The built-in client of NATS JetStream. It keeps all data in one stream, which has a subject for each key. */

import type * as JetStream from "@nats-io/jetstream";
import type * as Transport from "@nats-io/transport-node";
import { type Asked, NotDone, type Operation, type OperationContext } from "../../common/define.ts";
import type { BuiltInClient, Service, Suggestion, Target } from "../client.ts";
import { describeError, PermanentError } from "../errors.ts";
import { isOlder, lacking } from "../needs.ts";
import { readyWhen } from "../primaries.ts";
import type { Address } from "../routes.ts";
import { flag, imageName, portIn } from "../services.ts";
import { setWorkloads } from "../stores.ts";
import { withTls } from "../tls.ts";
import { needs } from "./needs.ts";
import { greeting, handshakesFirst, natsStatus } from "./status.ts";

interface Drivers {
  readonly "@nats-io/transport-node": typeof Transport;
  readonly "@nats-io/jetstream": typeof JetStream;
}

const defaultPort = 4222;
/** JetStream allows no more. */
const maxReplicas = 5;
const usualReplicas = 3;
/** The driver needs a timeout. The scenario's own comes first, and closes the connection. */
const driverTimeoutMs = 600_000;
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

interface Entry {
  readonly key: string;
  readonly sequence: number;
  readonly value: unknown;
}

/** The stream, through a connection to one server. */
class Stream {
  private readonly name: string;
  private readonly connection: Transport.NatsConnection;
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
    return { marker, sequence: await this.publish("marker", marker, {}) };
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

  private async publish(subject: string, data: string, options: Partial<JetStream.JetStreamPublishOptions>): Promise<number> {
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

/** A single host may be a proxy, or one server of many. */
export function replicasFor(target: Pick<Target, "options">, hosts: number, isClustered: boolean): number {
  const usual = isClustered && hosts === 1 ? usualReplicas : Math.min(hosts, maxReplicas);
  return Number(target.options["replicas"] ?? usual);
}

/** The connection is closed when `signal` aborts. It neither reconnects, nor learns of other servers. */
function connect(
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
      ...(!(target.isEarly && tls === undefined) && options),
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

const streamOf = ({ path }: Target): string => path ?? "seedquake";

async function open(drivers: Drivers, target: Target, server: string, signal: AbortSignal): Promise<Stream> {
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

async function perform(op: Operation, { connection: stream, run }: OperationContext<unknown, Stream>): Promise<unknown> {
  const key = String(op["key"] ?? "values");
  const read = (): Promise<Entry[]> =>
    stream.read().catch((cause: unknown) => {
      throw new NotDone("the read has failed", { cause });
    });
  switch (op.f) {
    case "write":
    case "add":
    case "append":
      return void (await stream.write(key, op["value"]));
    case "read": {
      const values = (await read()).filter((entry) => entry.key === key).map(({ value }) => value);
      return setWorkloads.includes(run?.workload ?? "") ? values : (values.at(-1) ?? null);
    }
    case "cas": {
      const last = (await read()).findLast((entry) => entry.key === key);
      if ((last?.value ?? null) !== op["from"]) return false;
      await stream.write(key, op["to"], last?.sequence ?? 0);
      return true;
    }
    default:
      throw new NotDone(`the NATS client has no operation "${op.f}"`);
  }
}

/** The blocks of a configuration file that do not concern ordinary clients. The system account cannot use JetStream. */
const otherBlocks = /(^|\s)"?(cluster|gateway|leafnodes|leaf|websocket|mqtt|tls|\$?SYS|system)"?\s*[:=]?\s*$/i;

const withoutComments = (text: string): string => text.replace(/^\s*(#|\/\/).*/gm, "");

function configurationFileOf(service: Service): string {
  const path = ["--config", "-config", "-c"].map((name) => flag(service, name)).find(Boolean) ?? ".conf";
  return Object.entries(service.files ?? {}).find(([name]) => name.endsWith(path.replace(/^\.\//, "")))?.[1] ?? "";
}

/** Returns a reader of the first value of a key in the configuration file, outside of `otherBlocks`. */
function configurationOf(service: Service): (key: string) => string | undefined {
  let text = "";
  let skippedDepth = 0;
  for (const part of withoutComments(configurationFileOf(service)).split(/([{}])/)) {
    if (part === "{" && (skippedDepth > 0 || otherBlocks.test(text))) skippedDepth++;
    else if (part === "}" && skippedDepth > 0) {
      if (--skippedDepth === 0) text += "{}";
    } else if (skippedDepth === 0) text += part;
  }
  return (key) => {
    const found = new RegExp(`(?:^|[\\s{,])"?(?:${key})"?(?:\\s*[:=]\\s*| +)(?:"([^"]*)"|'([^']*)'|([^\\s,}]+))`).exec(text);
    // Only a value without quotes can be a variable.
    return found?.[3]?.startsWith("$") ? service.env[found[3].slice(1)] : (found?.[1] ?? found?.[2] ?? found?.[3]);
  };
}

/** Whether its configuration is known, and does not enable JetStream, as that of a server which only routes messages. */
function lacksJetStream({ command, files = {} }: Service): boolean {
  const texts = Object.entries(files).flatMap(([path, text]) => (command.includes(path) ? withoutComments(text) : []));
  return texts.length > 0 && ![...command, ...texts].some((text) => /^--?js$|jetstream|\binclude\b/i.test(text));
}

/** Whether the port for clients has TLS. A `tls` block inside another one concerns routes or gateways. */
function hasTls(service: Service): boolean {
  if (service.command.some((word) => /(?:^|\s)--?tls(?:verify|cert)?(?:[\s=]|$)/.test(word))) return true;
  let depth = 0;
  const parts = withoutComments(configurationFileOf(service)).split(/([{}])/);
  return parts.some((part, i) => {
    depth += part === "{" ? 1 : part === "}" ? -1 : 0;
    return depth === 0 && parts[i + 1] === "{" && /(?:^|\s)tls\s*[:=]?\s*$/.test(part);
  });
}

function suggest(service: Service): Suggestion | undefined {
  const found = suggestWithoutTls(service);
  return found && hasTls(service) ? { ...found, options: { tls: "true" } } : found;
}

function suggestWithoutTls(service: Service): Suggestion | undefined {
  const runsServer = /(^|[\s/])nats-server(\s|$)/.test(service.command.join(" "));
  if (!runsServer && !["nats", "nats-server"].includes(imageName(service))) return undefined;
  const option = (name: string): string | undefined => flag(service, `--${name}`) ?? flag(service, `-${name}`);
  const setting = configurationOf(service);
  if (lacksJetStream(service)) return undefined;
  // The variables are those of Bitnami's image.
  const port =
    portIn(option("port") ?? option("p") ?? setting("port|listen") ?? service.env["NATS_CLIENT_PORT_NUMBER"]) ?? defaultPort;
  if (setting("no_auth_user") !== undefined) return { scheme: "nats", port };
  const env = /^(yes|true|1)$/i.test(service.env["NATS_ENABLE_AUTH"] ?? "") ? service.env : {};
  const token = option("auth") ?? setting("token") ?? env["NATS_TOKEN"];
  if (token !== undefined) return { scheme: "nats", port, password: token };
  const password = option("pass") ?? setting("password|pass") ?? env["NATS_PASSWORD"];
  if (password === undefined) return { scheme: "nats", port };
  return { scheme: "nats", port, user: option("user") ?? setting("user|username") ?? env["NATS_USERNAME"] ?? "nats", password };
}

/** The path of the connection string names the stream that the client creates. Default: "seedquake". */
export const nats: BuiltInClient<Drivers, Stream> = {
  name: "NATS JetStream",
  schemes: { nats: defaultPort },
  aliases: { tls: "nats?tls=true", "nats+tls": "nats?tls=true" },
  takesLonePassword: true,
  modules: ["@nats-io/transport-node", "@nats-io/jetstream"],
  options: { replicas: ["1", "2", "3", "4", "5"], handshakeFirst: ["true", "false"] },
  ignoredOptions: ["name"],
  needs,
  greeting,
  workloads: [...setWorkloads, "key-value", "register", "lin-kv"],
  defaults: () => ({ workload: { records: { operations: 60, within: "20s" } } }),
  guarantee: ({ options }) => ({
    summary: "messages that a majority of the stream's replicas has acknowledged",
    settings: [
      "storage = file",
      `num_replicas = ${options["replicas"] ?? `one for each host, at most ${maxReplicas}, or ${usualReplicas} for a single host of a cluster`}`,
    ],
  }),
  suggest,
  create(drivers, target) {
    async function rejoin(server: string, signal: AbortSignal): Promise<void> {
      await (await open(drivers, target, server, signal)).mark();
    }
    async function form({ servers, signal }: Omit<Asked, "session">): Promise<void> {
      const stream = await open(drivers, target, servers[0]!, signal).catch((error: unknown) => {
        // The driver has then begun TLS without the options that it needs.
        throw target.tls === undefined && /cert|tls/i.test(describeError(error)) ? lacking(needs.server.plainText) : error;
      });
      const replicas = replicasFor(target, servers.length, stream.isClustered);
      await stream.create(replicas);
      await stream.checkReplicas(replicas);
      await stream.read();
      for (const server of servers.slice(1)) await rejoin(server, signal);
    }
    return {
      ready: readyWhen({ form, rejoin }),
      connect: (server, { signal }) => open(drivers, target, server, signal),
      operate: perform,
      status: natsStatus(target, streamOf(target), (address, signal) =>
        connect(drivers, target, address, signal, { pingInterval: driverTimeoutMs }),
      ),
    };
  },
};
