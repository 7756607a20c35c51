/** Sends the requests with which the end of the dry run measures the servers. */

import type { NodeId } from "../../../protocol.ts";
import type { Stage } from "../../../worlds/servers/stage.ts";
import type { Request, RequestKind, Requests } from "./requests.ts";

/** The time that the whole cluster gets for a write, also when a server has just returned. */
export const maxWriteUs = 30_000_000;
/** The pause between two requests doubles, since each may keep its client waiting until the timeout. */
export const pauseUs = { min: 100_000, max: 4_000_000 } as const;
/** A server that was cut off gets as long to rejoin as it was away, but at most this long. */
const maxRejoinUs = 10_000_000;
/** Enough requests to reach every shard. */
const series = Array.from({ length: 24 }, (_, i): RequestKind => (i % 2 === 0 ? "read" : "write"));

export class Writer {
  hasFailed = false;
  /** By server: its messages during the sampled writes. */
  readonly sends = new Map<NodeId, number>();
  private readonly stage: Stage;
  private readonly requests: Requests;
  private readonly asked: readonly NodeId[];
  private readonly nodes: readonly NodeId[];
  private turn = 0;
  /** When the server that was last cut off should have rejoined. Before that, the others may need every one of them. */
  private rejoinedUs = 0;

  /** `asked`: the servers to which clients send. `nodes`: all servers and clients. */
  constructor(stage: Stage, requests: Requests, asked: readonly NodeId[], nodes: readonly NodeId[]) {
    this.stage = stage;
    this.requests = requests;
    this.asked = asked;
    this.nodes = nodes;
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

  /** How long it takes until a write succeeds while this server is cut off, in µs. Undefined if none does. */
  timeWithout(node: NodeId, limitUs: number): number | undefined {
    return this.without(node, (fromUs) => this.write(limitUs) && this.stage.nowUs - fromUs);
  }

  /** Like `timeWithout`, but until all requests succeed. One write says little, since it may be for another shard. */
  timeUntilAllWithout(node: NodeId, limitUs: number): number | undefined {
    const { stage } = this;
    return this.without(node, (fromUs) => {
      const leftUs = (): number => fromUs + limitUs - stage.nowUs;
      for (let waitUs: number = pauseUs.min; leftUs() > 0; waitUs = Math.min(2 * waitUs, pauseUs.max)) {
        const server = this.write(leftUs())?.server;
        const tookUs = stage.nowUs - fromUs;
        if (server !== undefined && series.every((kind) => this.ask(server, kind) !== undefined)) return tookUs;
        stage.wait(Math.min(waitUs, leftUs()));
      }
      return undefined;
    });
  }

  /** Makes enough writes to reach every shard, and returns the servers that have got anything meanwhile. */
  reachAll(): NodeId[] {
    const fromUs = this.stage.nowUs;
    const servers = series.flatMap(() => this.write(maxWriteUs)?.server ?? []);
    const addressed = [...this.requests.traffic.addressedUs].flatMap(([node, atUs]) => (atUs >= fromUs ? node : []));
    return [...servers, ...addressed];
  }

  /** The server that gets every read, whichever it is meant for. */
  onlyReader(): NodeId | undefined {
    const readers = new Set(this.asked.flatMap((server) => this.ask(server, "read")?.server ?? []));
    return readers.size === 1 ? [...readers][0] : undefined;
  }

  /** Sends writes to the servers in turn until one succeeds. */
  write(limitUs: number): Request | undefined {
    const { stage, requests } = this;
    const fromUs = stage.nowUs;
    const servers = this.asked.filter((server) => !requests.traffic.ignored.includes(server));
    const done = (): Request | undefined =>
      (requests.successes.write?.sentUs ?? -1) >= fromUs ? requests.successes.write : undefined;
    for (let waitUs: number = pauseUs.min; done() === undefined && stage.nowUs < fromUs + limitUs;) {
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

  /** Sends one request. Undefined unless it succeeds. */
  private ask(server: NodeId, kind: RequestKind): Request | undefined {
    const { stage, requests } = this;
    stage.wait(maxWriteUs, () => requests.openCount === 0);
    const fromUs = stage.nowUs;
    requests.send(server, kind);
    stage.wait(maxWriteUs, () => requests.openCount === 0);
    return Object.values(requests.successes).find(({ sentUs }) => sentUs >= fromUs);
  }

  private without<Result>(node: NodeId, act: (fromUs: number) => Result): Result {
    const { stage } = this;
    const { traffic } = this.requests;
    if (stage.nowUs < this.rejoinedUs) stage.wait(this.rejoinedUs - stage.nowUs);
    const fromUs = stage.nowUs;
    const groups = [[node], this.nodes.filter((other) => other !== node)];
    const end = stage.begin({ id: "measure", fault: "partition", params: { groups, direction: "both" } });
    traffic.ignored = [node];
    const result = act(fromUs);
    traffic.ignored = [];
    end();
    this.rejoinedUs = stage.nowUs + Math.min(maxRejoinUs, stage.nowUs - fromUs);
    return result;
  }
}
