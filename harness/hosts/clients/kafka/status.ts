/** Asks Kafka's brokers for their roles in the first partition of the test's topic. Each responds from its own copy of the metadata. */

import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import type { Address, Identity } from "../routes.ts";
import { adviceOf, statusThrough } from "../status.ts";
import {
  Connections,
  type Drivers,
  type FullBroker,
  firstPartition,
  greeting,
  isLocal,
  type Metadata,
  topicOf,
  typeOf,
} from "./connections.ts";

const topicResource = 2;
const settingNames = ["min.insync.replicas", "flush.messages", "unclean.leader.election.enable", "write.caching"];
/** Metadata has these errors for a topic that the broker does not know, or that has no leader. */
const topicErrors = ["UNKNOWN_TOPIC_OR_PARTITION", "LEADER_NOT_AVAILABLE", "REPLICA_NOT_AVAILABLE"];

/** The protocol does not say which broker has responded. So a node is a proxy if every broker advertises another node of its own. */
async function identify(broker: FullBroker, { nodeOf }: StatusContext): Promise<Identity> {
  const { brokers, clusterId }: Metadata = await broker.metadata([]);
  const hosts = brokers.map(({ host }) => host).filter((host) => !isLocal(host));
  const nodes = new Set(hosts.flatMap((host) => nodeOf(host) ?? []));
  return nodes.size === brokers.length ? { hosts } : { id: brokers.length === 1 ? (clusterId ?? undefined) : undefined };
}

/** Returns the ID of the node's broker. Undefined if this listener's addresses do not show it. */
function ownId({ brokers }: Metadata, server: string, { nodeOf }: StatusContext): number | undefined {
  const [own, other] = brokers.length === 1 ? brokers : brokers.filter(({ host }) => nodeOf(host) === server);
  return other === undefined ? own?.nodeId : undefined;
}

/** A setting that the server does not return gets no advice. */
async function durabilityOf(
  broker: FullBroker,
  target: Target,
  replicas: number,
): Promise<Pick<ServerStatus, "guarantee" | "advice">> {
  const resources = [{ type: topicResource, name: topicOf(target), configNames: settingNames }];
  const entries = await broker.describeConfigs({ resources }).then(
    (response) => response.resources[0]?.configEntries ?? [],
    () => [],
  );
  const [min, flush, unclean, caching] = settingNames.map((name) => entries.find((one) => one.configName === name)?.configValue);
  const isAlone = target.options["acks"] === "1";
  const inSync = `a copy on all in-sync replicas${min === undefined ? "" : `, at least ${min}`} of ${replicas}`;
  const copies =
    isAlone || replicas === 1 ? `a copy on the leader${replicas === 1 ? ", the only replica" : " alone (acks=1)"}` : inSync;
  const lacksSync = flush !== undefined && flush !== "1";
  const missing = [
    isAlone && "acks=all",
    min === "1" && replicas > 2 && "min.insync.replicas=2",
    unclean === "true" && "unclean.leader.election.enable=false",
  ];
  const setting = caching === "true" ? "write.caching=false" : lacksSync && "flush.messages=1";
  return {
    guarantee: flush === "1" ? `${copies}, and a sync to disk (flush.messages=1)` : copies,
    advice: adviceOf({
      failover:
        missing.some(Boolean) &&
        `Set ${missing.filter(Boolean).join(" and ")}, so that the next leader has every acknowledged record.`,
      "power-cut": setting && `Set ${setting} for the topic, so that a record is on disk before it is acknowledged.`,
    }),
  };
}

export function kafkaStatus(drivers: Drivers, target: Target): StatusFunction {
  /** The broker of each node that has had a replica. A broker that is fenced is missing from the metadata. */
  const ids = new Map<string, number>();

  async function ask(broker: FullBroker, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const metadata: Metadata | undefined = await broker
      .metadata([topicOf(target)])
      .catch((error: unknown) => (topicErrors.includes(typeOf(error)) ? undefined : Promise.reject(error)));
    const partition = metadata && firstPartition(metadata);
    if (metadata === undefined || partition === undefined) return { role: ids.has(host) ? "detached" : "none" };
    const id = ids.get(host) ?? ownId(metadata, host, asked);
    if (id === undefined) return undefined;
    const { leader, isr, replicas } = partition;
    // The protocol has no request for the product or its version. Redpanda begins its cluster's ID with its name.
    const product = asked.needsDetails && metadata.clusterId?.startsWith("redpanda.") && { product: "Redpanda" };
    if (!replicas.includes(id)) return { role: "none", ...product };
    ids.set(host, id);
    const details = asked.needsDetails && { ...product, ...(await durabilityOf(broker, target, replicas.length)) };
    if (leader === id) return { role: "primary", ...details };
    const follows = metadata.brokers.find(({ nodeId }) => nodeId === leader)?.host;
    return { role: isr.includes(id) && follows !== undefined ? "replica" : "detached", follows, ...details };
  }

  const open = (address: Address, signal: AbortSignal) => new Connections(drivers, target, signal).open(address);
  return statusThrough({ greeting, open, identify, ask }, target);
}
