/** What the cluster's proxies and name server know about the pods. Changes reach them late. */

import type { NodeId } from "../../../../protocol.ts";
import { longestServiceDelayUs } from "../../../../sim/servers/orchestrator.ts";
import type { RunView } from "../../common/platform.ts";
import type { Service } from "../manifests/model.ts";

export interface Endpoint {
  readonly node: NodeId;
  readonly address: string;
  /** Whether its probes succeed. */
  readonly isServing: boolean;
  readonly isTerminating: boolean;
}

/** How long a node may be silent before its pods count as not ready (`node-monitor-grace-period`), in µs. */
const nodeGraceUs = 50_000_000;
/** How long a change takes to arrive, in µs. The seed chooses one, and a run without faults has the first. */
const delaysUs = [500_000, 100_000, 1_000_000, longestServiceDelayUs];

/** The key of a pod that runs beside its replacement. */
const formerOf = (node: NodeId): string => `${node} (former)`;

export class Endpoints {
  /** By node: the delay of each change that takes its pod out of service, where a rollout has set one. In µs. */
  readonly removalDelaysUs = new Map<NodeId, number>();
  private readonly view: Pick<RunView, "nowUs" | "draw" | "isCalm">;
  /** By pod, in the order of their times. */
  private readonly changes = new Map<NodeId, { readonly atUs: number; readonly endpoint: Endpoint | undefined }[]>();

  constructor(view: Pick<RunView, "nowUs" | "draw" | "isCalm">) {
    this.view = view;
  }

  /** Undefined removes the pod. */
  publish(node: NodeId, endpoint: Endpoint | undefined, key = node): void {
    const { view } = this;
    const usualUs = delaysUs[view.isCalm() ? 0 : view.draw("delay of endpoints") % delaysUs.length]!;
    const isReady = endpoint?.isServing === true && !endpoint.isTerminating;
    this.add(key, view.nowUs() + (isReady ? usualUs : (this.removalDelaysUs.get(node) ?? usualUs)), endpoint);
  }

  /** The node's pod becomes its former one, and keeps its endpoint. */
  retire(node: NodeId): void {
    this.changes.set(formerOf(node), this.changes.get(node) ?? []);
    this.changes.delete(node);
  }

  publishFormer(node: NodeId, endpoint: Endpoint | undefined): void {
    this.publish(node, endpoint, formerOf(node));
  }

  formerOf(node: NodeId): Endpoint | undefined {
    return this.of(formerOf(node));
  }

  /** Nothing reports that the pod's node has lost power, so the pod keeps its state for a while. */
  onPowerCut(node: NodeId): void {
    const last = this.changes.get(node)?.at(-1)?.endpoint;
    if (last !== undefined) this.add(node, this.view.nowUs() + nodeGraceUs, { ...last, isServing: false });
  }

  of(node: NodeId): Endpoint | undefined {
    const nowUs = this.view.nowUs();
    return this.changes.get(node)?.findLast(({ atUs }) => atUs <= nowUs)?.endpoint;
  }

  /** The pods that the name server lists. */
  readyOf(service: Service): Endpoint[] {
    return this.allOf(service).filter(
      ({ isServing, isTerminating }) => service.publishesUnready || (isServing && !isTerminating),
    );
  }

  /** The pods that get new connections. Terminating ones do only if there is no other (`CategorizeEndpoints` of kube-proxy). */
  usableOf(service: Service): Endpoint[] {
    const ready = this.readyOf(service);
    return ready.length > 0 ? ready : this.allOf(service).filter(({ isServing }) => isServing);
  }

  private allOf({ pods }: Service): Endpoint[] {
    return pods.flatMap((node) => [this.formerOf(node) ?? [], this.of(node) ?? []].flat());
  }

  /** It replaces the changes that would arrive later. */
  private add(node: NodeId, atUs: number, endpoint: Endpoint | undefined): void {
    const earlier = (this.changes.get(node) ?? []).filter((change) => change.atUs <= atUs);
    this.changes.set(node, [...earlier, { atUs, endpoint }]);
  }
}
