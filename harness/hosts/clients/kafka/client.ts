/**
 * The built-in client of Kafka. It keeps all data in the first partition of one topic, and uses only ApiVersions, Metadata, CreateTopics,
 * Produce and Fetch (and ListOffsets for a topic that has lost its beginning), which servers that imitate Kafka also have.
 *
 * It calls the brokers of KafkaJS directly, because its producer and consumer choose servers themselves, and the consumer needs a group.
 */

import type { Broker } from "kafkajs";
import { type Asked, NotDone, type Operation, type OperationContext } from "../../common/define.ts";
import type { BuiltInClient, Guarantee, Service, Suggestion, Target } from "../client.ts";
import { PermanentError } from "../errors.ts";
import { readyWhen } from "../primaries.ts";
import type { Address } from "../routes.ts";
import { imageName } from "../services.ts";
import { Cluster } from "./cluster.ts";
import {
  Connections,
  type Drivers,
  driverTimeoutMs,
  type FullBroker,
  firstPartition,
  greeting,
  isLocal,
  type Metadata,
  topicOf,
  typeOf,
} from "./connections.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import { kafkaStatus } from "./status.ts";

interface FetchedRecord {
  readonly offset: string;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

const defaultPort = 9092;
/** The ports that compose files usually give the listeners for clients. */
const usualPorts = [9092, 19092, 29092, 9093, 9094, 39092];
const mechanisms = ["plain", "scram-sha-256", "scram-sha-512"];
const maxFetchBytes = 1_048_576;
/** The timestamp for which ListOffsets returns the first offset. */
const earliest = -2;

/**
 * The broker reports these before it appends: see appendRecordsToLeader in Partition.scala, and handleProduceRequest in KafkaApis.scala.
 * NOT_LEADER_OR_FOLLOWER and UNKNOWN_TOPIC_OR_PARTITION are not among them. A leader that is deposed while it waits for its followers also
 * reports those (DelayedProduce), and the next leader may have the record.
 */
const refusals = ["NOT_ENOUGH_REPLICAS", "TOPIC_AUTHORIZATION_FAILED", "INVALID_REQUIRED_ACKS"];

/** Converts the error of a Produce request. */
export function errorOfProduce(error: unknown): unknown {
  return refusals.includes(typeOf(error)) ? new NotDone(typeOf(error), { cause: error }) : error;
}

/** The partition, through a connection to the broker that one server takes for its leader. */
class Partition {
  private readonly topic: string;
  private readonly leader: Broker;
  private readonly signal: AbortSignal;

  constructor(target: Target, leader: Broker, signal: AbortSignal) {
    this.topic = topicOf(target);
    this.leader = leader;
    this.signal = signal;
  }

  /** Returns the record's offset. Its key is unique, so that a compacted topic keeps it. */
  async append(key: string, value: unknown, acks: number): Promise<number> {
    return this.produce(`seedquake/${key}/${value}`, JSON.stringify(value), acks);
  }

  /** A deposed or new leader may be behind. So this appends a marker, and counts only once the broker has returned that. */
  async read(): Promise<{ readonly key: string; readonly offset: number; readonly value: unknown }[]> {
    const marker = `seedquake-marker/${crypto.randomUUID()}`;
    await this.produce(marker, "null", -1);
    const records = [];
    for (let next = 0; ;) {
      for (const record of await this.fetch(next)) {
        // A response begins with the whole batch that has the offset.
        if (Number(record.offset) < next) continue;
        next = Number(record.offset) + 1;
        if (String(record.key) === marker) return records;
        const key = /^seedquake\/([^/]+)\//.exec(String(record.key))?.[1];
        if (key !== undefined) records.push({ key, offset: Number(record.offset), value: JSON.parse(String(record.value)) });
      }
    }
  }

  private async produce(key: string, value: string, acks: number): Promise<number> {
    if (!this.leader.isConnected()) throw new NotDone("the broker has closed the connection");
    const topicData = [{ topic: this.topic, partitions: [{ partition: 0, messages: [{ key, value }] }] }];
    try {
      return Number(
        (await this.leader.produce({ topicData, acks, timeout: driverTimeoutMs })).topics[0].partitions[0].baseOffset,
      );
    } catch (error) {
      throw errorOfProduce(error);
    }
  }

  private async fetch(offset: number): Promise<readonly FetchedRecord[]> {
    this.signal.throwIfAborted();
    const topics = [{ topic: this.topic, partitions: [{ partition: 0, fetchOffset: String(offset), maxBytes: maxFetchBytes }] }];
    try {
      const { responses } = await this.leader.fetch({ topics, isolationLevel: 0, maxWaitTime: 200, maxBytes: maxFetchBytes });
      return responses[0]?.partitions[0]?.messages ?? [];
    } catch (error) {
      // A topic that existed may have lost its oldest records to retention.
      const first = offset === 0 && typeOf(error) === "OFFSET_OUT_OF_RANGE" ? await this.firstOffset() : 0;
      if (first <= 0) throw error;
      return this.fetch(first);
    }
  }

  private async firstOffset(): Promise<number> {
    const topics = [{ topic: this.topic, partitions: [{ partition: 0, timestamp: earliest }] }];
    const { responses } = await (this.leader as FullBroker).listOffsets({ topics, isolationLevel: 0 });
    return Number(responses[0]?.partitions[0]?.offset ?? 0);
  }
}

/** The first broker that a client in the cluster's network cannot reach at its advertised address. */
async function findUnreachable(connections: Connections, { brokers }: Metadata): Promise<Address | undefined> {
  for (const broker of brokers) {
    if (isLocal(broker.host)) {
      if (brokers.length > 1) return broker;
      continue;
    }
    try {
      connections.close(await connections.open(broker));
    } catch (error) {
      if (["ENOTFOUND", "EAI_AGAIN", "ENETUNREACH", "EHOSTUNREACH"].includes(Object(error).code)) return broker;
      throw error;
    }
  }
  return undefined;
}

/** Looks for a better listener of the same server. */
async function wrongListener(connections: Connections, { host, port }: Address, advertised: Address): Promise<Error> {
  const problem = `the listener at ${host}:${port} advertises ${advertised.host}:${advertised.port}, which is no address of a broker in the cluster's network`;
  for (const other of usualPorts.filter((one) => one !== port)) {
    try {
      const metadata = await (await Cluster.open(connections, { host, port: other })).metadata();
      if (metadata.brokers.length > 0 && (await findUnreachable(connections, metadata)) === undefined)
        return new PermanentError(`${problem}; write the port ${other} in the connection string`);
    } catch {
      // That port is closed, or belongs to a controller.
    }
  }
  const message = `${problem}; write the port of a listener that advertises the service's name`;
  // Another name may belong to a broker that has not started yet.
  return isLocal(advertised.host) ? new PermanentError(message) : new Error(message);
}

function describeBrokers({ brokers, clusterId }: Metadata): string {
  const ids = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
  return `the brokers [${ids.join(", ")}]${clusterId ? ` of the cluster ${clusterId}` : ""}`;
}

/** Every server must respond, and list the same brokers. Returns the first server's view. */
async function checkBrokers(connections: Connections, addresses: readonly Address[]): Promise<[Cluster, Metadata]> {
  const views: [Cluster, Metadata][] = [];
  for (const address of addresses) {
    const cluster = await Cluster.open(connections, address);
    views.push([cluster, await cluster.metadata()]);
  }
  const lists = views.map(([, metadata]) => describeBrokers(metadata));
  if (views[0]![1].brokers.length < addresses.length || new Set(lists).size > 1) {
    const known = addresses.map(({ host }, i) => `${host} knows ${lists[i]}`).join("; ");
    throw new Error(`the servers have not formed one cluster: ${known}`);
  }
  const unreachable = await findUnreachable(connections, views[0]![1]);
  if (unreachable !== undefined) throw await wrongListener(connections, addresses[0]!, unreachable);
  return views[0]!;
}

/** The strongest settings. Without `flush.messages`, Kafka relies on replication alone. */
function topicSettings(minReplicas: number | string): Record<string, string> {
  return {
    "min.insync.replicas": String(minReplicas),
    "unclean.leader.election.enable": "false",
    "flush.messages": "1",
    "retention.ms": "-1",
  };
}

async function createTopic(cluster: Cluster, metadata: Metadata, target: Target): Promise<void> {
  const replicationFactor = Number(target.options["replicas"] ?? metadata.brokers.length);
  const broker = await cluster.controller(metadata);
  const settings = target.options["settings"] === "server" ? {} : topicSettings(Math.floor(replicationFactor / 2) + 1);
  const configEntries = Object.entries(settings).map(([name, value]) => ({ name, value }));
  // A broker may compress what it gets, and KafkaJS decodes only gzip.
  if (configEntries.length > 0) configEntries.push({ name: "compression.type", value: "producer" });
  const topics = [{ topic: topicOf(target), numPartitions: 1, replicationFactor, configEntries }];
  try {
    await broker.createTopics({ topics, timeout: driverTimeoutMs });
  } catch (cause) {
    const type = typeOf(cause);
    if (type === "TOPIC_ALREADY_EXISTS") return;
    if (type === "INVALID_CONFIG")
      throw new PermanentError("the server refuses the topic's settings; add settings=server to the connection string", {
        cause,
      });
    const advice = type === "INVALID_REPLICATION_FACTOR" ? "; the option `replicas` sets another number" : "";
    throw new Error(`cannot create a topic with ${replicationFactor} replicas (${type || "no response"}${advice})`, { cause });
  }
}

/** Creates the topic unless it exists. Its replicas must be in sync, and every server must lead to a leader that serves. */
async function form(connections: Connections, target: Target, { servers, signal }: Omit<Asked, "session">): Promise<void> {
  const topic = topicOf(target);
  const addresses = servers.map((host) => ({ host, port: target.portOf(host) }));
  const [cluster, metadata] = await checkBrokers(connections, addresses);
  if (!metadata.topicMetadata.some((one) => one.topic === topic)) await createTopic(cluster, metadata, target);
  const { isr = [], replicas = [] } = firstPartition(await cluster.metadata(topic)) ?? {};
  if (isr.length < replicas.length) throw new Error(`only ${isr.length} of the ${replicas.length} replicas are in sync`);
  for (const address of addresses) {
    const leader = await (await Cluster.open(connections, address)).leaderOf(topic);
    await new Partition(target, leader, signal).read();
  }
}

async function perform(op: Operation, { connection: partition }: OperationContext<unknown, Partition>, acks: number) {
  const read = () =>
    partition.read().catch((cause: unknown) => {
      throw new NotDone("the read has failed", { cause });
    });
  switch (op.f) {
    case "add":
    case "append":
      return void (await partition.append("values", op["value"], acks));
    case "read":
      return (await read()).map(({ value }) => value);
    case "send":
      return partition.append(String(op["key"]), op["value"], acks);
    case "poll": {
      const records = await read();
      const logs = Object.entries(op["offsets"] as Record<string, number>).map(([key, from]) => {
        const due = records.filter((record) => record.key === key && record.offset >= from);
        return [key, due.map(({ offset, value }) => [offset, value])];
      });
      return Object.fromEntries(logs);
    }
    default:
      throw new NotDone(`the Kafka client has no operation "${op.f}"`);
  }
}

interface Listener extends Address {
  readonly name: string;
  /** "PLAINTEXT", "SASL_SSL" and so on. */
  readonly protocol: string;
}

/** The images of Apache and Confluent have KAFKA_X, and Bitnami's has KAFKA_CFG_X. */
const settingOf = ({ env }: Service, key: string): string | undefined => env[`KAFKA_CFG_${key}`] ?? env[`KAFKA_${key}`];

/** Parses a list such as "INTERNAL://kafka1:19092,EXTERNAL://localhost:9092", in a setting or in a flag of Redpanda. */
function listenersOf(service: Service, key: string, flag: string): Listener[] {
  const flags = [...service.command.join(" ").matchAll(new RegExp(`--${flag}[= ]+(\\S+)`, "g"))].map(([, value]) => value);
  const protocols = (settingOf(service, "LISTENER_SECURITY_PROTOCOL_MAP") ?? "").toUpperCase().split(/\s*,\s*/);
  return (settingOf(service, key) ?? flags.join(",")).split(",").flatMap((text) => {
    const [, written = "PLAINTEXT", host, port] = /^\s*(?:([\w-]+):\/\/)?(.*):(\d+)\s*$/.exec(text) ?? [];
    if (host === undefined) return [];
    const name = written.toUpperCase();
    const protocol = protocols.find((pair) => pair.startsWith(`${name}:`))?.split(":")[1] ?? name;
    return [{ name, protocol, host, port: Number(port) }];
  });
}

/** These images also run controllers, ZooKeeper and tools. */
function isBroker(service: Service): boolean {
  if (settingOf(service, "PROCESS_ROLES")?.includes("broker") === false) return false;
  if (listenersOf(service, "ADVERTISED_LISTENERS", "advertise-kafka-addr").length > 0) return true;
  if (/kafka-topics|kafka-console|zookeeper|\brpk (?!redpanda)/.test(service.command.join(" "))) return false;
  return /^(kafka|kafka-native|cp-kafka|cp-server|confluent-local|redpanda|tansu|automq)$/.test(imageName(service));
}

/** Bitnami's image lists the users in variables. Others have a JAAS configuration with user_NAME="PASSWORD". */
function credentialsOf({ env }: Service): Pick<Suggestion, "user" | "password"> {
  const jaas = Object.keys(env).flatMap((key) => (key.endsWith("SASL_JAAS_CONFIG") ? env[key]! : []));
  const found = /\buser_(\w+)="([^"]*)"/.exec(jaas.join(" "));
  const user = found?.[1] ?? env["KAFKA_CLIENT_USERS"]?.split(",")[0];
  const password = found?.[2] ?? env["KAFKA_CLIENT_PASSWORDS"]?.split(",")[0];
  return user === undefined || password === undefined ? {} : { user, password };
}

/** Prefers a listener that is advertised inside the network, then one without TLS and authentication, then one with the service's name. */
function suggest(service: Service): Suggestion | undefined {
  if (!isBroker(service)) return undefined;
  const advertised = listenersOf(service, "ADVERTISED_LISTENERS", "advertise-kafka-addr");
  const bound = listenersOf(service, "LISTENERS", "kafka-addr");
  const controllers = (settingOf(service, "CONTROLLER_LISTENER_NAMES") ?? "CONTROLLER").toUpperCase().split(",");
  let candidates = advertised.length > 0 ? advertised : bound;
  candidates = candidates.filter(({ name }) => !controllers.includes(name));
  const preferences = [
    // Kafka advertises its own host name in place of an empty one.
    ({ host }: Listener) => host === "" || !isLocal(host),
    ({ protocol }: Listener) => !protocol.endsWith("SSL"),
    ({ protocol }: Listener) => !protocol.startsWith("SASL"),
    ({ host }: Listener) => host === service.name,
  ];
  for (const isPreferred of preferences) if (candidates.some(isPreferred)) candidates = candidates.filter(isPreferred);
  const [best] = candidates;
  if (best === undefined) return { scheme: "kafka", port: defaultPort };
  const { port } = bound.find(({ name }) => name === best.name) ?? best;
  const tls = best.protocol.endsWith("SSL") && { options: { tls: "true" } };
  return { scheme: "kafka", port, ...tls, ...(best.protocol.startsWith("SASL") && credentialsOf(service)) };
}

function guarantee({ options, path }: Target): Guarantee {
  const acks = options["acks"] ?? "all";
  const hasServerSettings = options["settings"] === "server";
  const summary = `records that ${acks === "1" ? "the leader has" : "all in-sync replicas have"} acknowledged`;
  const settings = [`acks = ${acks}`, `replication.factor = ${options["replicas"] ?? "the number of brokers"}`];
  if (hasServerSettings) settings.push("the server's defaults for topics");
  else {
    settings.push(...Object.entries(topicSettings("a majority")).map(([name, value]) => `${name} = ${value}`));
    if (path !== undefined) settings.push("unless the topic exists");
  }
  return { summary, settings };
}

/** The path of the connection string names the topic. Default: "seedquake". */
export const kafka: BuiltInClient<Drivers, Partition> = {
  name: "Kafka",
  schemes: { kafka: defaultPort },
  aliases: {
    ...{ plaintext: "kafka", sasl_plaintext: "kafka" },
    ...{ ssl: "kafka?tls=true", sasl_ssl: "kafka?tls=true", "kafka+ssl": "kafka?tls=true" },
  },
  modules: [
    "kafkajs/src/broker/index.js",
    "kafkajs/src/network/connectionPool.js",
    "kafkajs/src/network/socketFactory.js",
    "kafkajs/src/loggers/index.js",
  ],
  options: {
    acks: ["all", "1"],
    replicas: ["1", "2", "3", "4", "5", "6", "7"],
    settings: ["strongest", "server"],
    sasl: mechanisms,
    "sasl.mechanism": mechanisms,
  },
  ignoredOptions: ["client.id", "group.id", "request.timeout.ms", "session.timeout.ms", "linger.ms"],
  needs,
  greeting,
  workloads: ["records", "set-full", "kafka"],
  defaults: () => ({ workload: { records: { operations: 40, within: "10s" } } }),
  guarantee,
  suggest,
  maintenance,
  isSelfRouting: () => true,
  create(drivers, target) {
    let permanentError: PermanentError | undefined;
    async function connect(host: string, signal: AbortSignal): Promise<Partition> {
      const cluster = await Cluster.open(new Connections(drivers, target, signal), { host, port: target.portOf(host) });
      return new Partition(target, await cluster.leaderOf(topicOf(target)), signal);
    }
    async function formUnlessHopeless(asked: Omit<Asked, "session">): Promise<void> {
      if (permanentError !== undefined) throw permanentError;
      try {
        await form(new Connections(drivers, target, asked.signal), target, asked);
      } catch (error) {
        if (error instanceof PermanentError) permanentError = error;
        throw error;
      }
    }
    return {
      ready: readyWhen({ form: formUnlessHopeless, rejoin: connect }),
      connect: (server, { signal }) => connect(server, signal),
      operate: (op, asked) => perform(op, asked, target.options["acks"] === "1" ? 1 : -1),
      status: kafkaStatus(drivers, target),
    };
  },
};
