/** Measures at the end of the dry run how the servers replicate a write, and how long they take to serve again without one of them. */

import type { NodeId } from "../../protocol.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Stage } from "../../worlds/stage.ts";
import type { Replication } from "../common/context.ts";
import { type ClientFacts, type Request, Requests } from "./requests.ts";

/** Longer than a timeout of a minute and the election after it. */
const maxFailoverUs = 90_000_000;
/** The time that the whole cluster gets for a write, also when a server has just returned. */
const maxWriteUs = 30_000_000;
/** The pause between two requests doubles, since each may keep its client waiting until the timeout. */
const pauseUs = { min: 100_000, max: 4_000_000 } as const;
const sampledWrites = 4;
const maxIsolated = 3;

export interface MeasureOptions {
  /** The servers that may be isolated, in groups of one kind. */
  readonly groups: readonly (readonly NodeId[])[];
  /** All servers, and those to which clients send. */
  readonly servers: readonly NodeId[];
  readonly asked: readonly NodeId[];
  readonly writers: readonly NodeId[];
  readonly longestOutageUs?: number | undefined;
}

/** Undefined if no write succeeds. */
export function measureReplication(
  stage: Stage,
  facts: ClientFacts,
  operations: readonly PlannedOperation[],
  options: MeasureOptions,
): Replication | undefined {
  const requests = new Requests(stage, facts, operations);
  const { entries } = requests.traffic;
  const writer = new Writer(stage, requests, options.asked);
  const writes = Array.from({ length: sampledWrites }, () => writer.hasFailed || writer.sample()).filter((one) => one !== true);
  if (writer.hasFailed) return undefined;
  const { groups, writers, servers, longestOutageUs = maxFailoverUs } = options;
  const isAlone = (node: NodeId): boolean => groups.some((group) => group.length === 1 && group[0] === node);
  const proxies = [...entries].filter((node) => writers.length > 0 && !writers.includes(node) && isAlone(node));
  const holders = writes.map(({ involved }) => involved.filter((node) => !proxies.includes(node)));
  const ranked = groups
    .flat()
    .filter((node) => !proxies.includes(node))
    .sort((a, b) => (writer.sends.get(b) ?? 0) - (writer.sends.get(a) ?? 0));
  // The busiest server, and the next of its kind, show whether each can do without the other.
  const peer = groups.find((group) => group.includes(ranked[0]!))?.find((node) => node !== ranked[0]);
  const outages = new Map<NodeId, number | undefined>();
  for (const node of [...new Set([ranked[0], peer, ...ranked])].filter((one) => one !== undefined).slice(0, maxIsolated)) {
    const others = [...servers, ...facts.clients].filter((other) => other !== node);
    outages.set(node, writer.timeWithout(node, others, Math.min(maxFailoverUs, longestOutageUs)));
    const isEnough = outages.size > 1 && [...outages.values()].some((us) => us === undefined || us > 2 * pauseUs.min);
    if (isEnough || writer.write(maxWriteUs) === undefined) break;
  }
  const [slowest] = [...outages].flatMap(([node, us]) => (us === undefined ? [] : { node, us })).sort((a, b) => b.us - a.us);
  const needed = [...outages].find(([, us]) => us === undefined)?.[0];
  return {
    leader: needed ?? slowest?.node ?? ranked[0],
    failoverUs: needed === undefined && slowest !== undefined ? rounded(slowest.us) : undefined,
    writeUs: rounded(Math.min(...writes.map(({ tookUs }) => tookUs))),
    entries: [...entries].sort(),
    proxies,
    isReplicated: holders.every(({ length }) => length > 1),
    holdersOfAll: holders.reduce((all, some) => all.filter((node) => some.includes(node))),
    dispensable: [...outages].flatMap(([node, us]) => (us === undefined ? [] : node)),
  };
}

/** Up to a power of two in ms, so that a small change of the servers seldom changes the plans. */
function rounded(us: number): number {
  let power = 1_000;
  while (power < us) power *= 2;
  return power;
}

class Writer {
  hasFailed = false;
  /** By server: its messages during the sampled writes. */
  readonly sends = new Map<NodeId, number>();
  private readonly stage: Stage;
  private readonly requests: Requests;
  private readonly asked: readonly NodeId[];
  private turn = 0;

  constructor(stage: Stage, requests: Requests, asked: readonly NodeId[]) {
    this.stage = stage;
    this.requests = requests;
    this.asked = asked;
  }

  /** Makes one write, and returns the servers that have sent or received anything for it. */
  sample(): { readonly involved: NodeId[]; readonly tookUs: number } {
    const { stage } = this;
    const { traffic } = this.requests;
    const write = this.write(maxWriteUs);
    this.hasFailed ||= write === undefined;
    const { sentUs = stage.nowUs, sendsBefore } = write ?? {};
    const tookUs = stage.nowUs - sentUs;
    // The replicas beyond a majority may get it after the response.
    stage.wait(tookUs);
    const sentBy = (node: NodeId): number => (traffic.sends.get(node) ?? 0) - (sendsBefore?.get(node) ?? 0);
    const nodes = new Set([...traffic.sends.keys(), ...traffic.addressedUs.keys()]);
    for (const node of nodes) this.sends.set(node, (this.sends.get(node) ?? 0) + sentBy(node));
    return { involved: [...nodes].filter((node) => sentBy(node) > 0 || traffic.addressedUs.get(node)! >= sentUs), tookUs };
  }

  /** How long it takes until a write succeeds while this server is cut off from `others`, in µs. Undefined if none does. */
  timeWithout(node: NodeId, others: readonly NodeId[], limitUs: number): number | undefined {
    const { stage, requests } = this;
    const fromUs = stage.nowUs;
    const end = stage.begin({ id: "measure", fault: "partition", params: { groups: [[node], [...others]], direction: "both" } });
    requests.traffic.ignored = [node];
    const write = this.write(limitUs);
    const tookUs = stage.nowUs - fromUs;
    requests.traffic.ignored = [];
    end();
    return write && tookUs;
  }

  /** Sends writes to the servers in turn until one succeeds. */
  write(limitUs: number): Request | undefined {
    const { stage, requests } = this;
    const fromUs = stage.nowUs;
    const servers = this.asked.filter((server) => !requests.traffic.ignored.includes(server));
    const done = (): Request | undefined =>
      (requests.successes.write?.sentUs ?? -1) >= fromUs ? requests.successes.write : undefined;
    for (let waitUs: number = pauseUs.min; done() === undefined && stage.nowUs < fromUs + limitUs; ) {
      const untilUs = stage.nowUs + waitUs;
      // A refusal comes at once, and then the next server is asked.
      for (let left = Math.max(1, servers.length); left > 0 && done() === undefined && stage.nowUs < untilUs; left--) {
        const server = servers[++this.turn % servers.length] ?? this.asked[0]!;
        const before = requests.openCount;
        requests.send(server, "write");
        stage.wait(untilUs - stage.nowUs, () => requests.openCount <= before);
      }
      stage.wait(untilUs - stage.nowUs, () => done() !== undefined);
      waitUs = Math.min(2 * waitUs, pauseUs.max);
    }
    return done();
  }
}
