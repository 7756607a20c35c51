/** The place of one pod in its workload, through one run. Its pods follow each other on one machine, whose disk holds their claims. */

import { createHash } from "node:crypto";
import type { NodeId } from "../../../protocol.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeWrittenFiles } from "../common/lost-files.ts";
import { NodeDisk, noFiles } from "../common/node-disk.ts";
import type { RunView } from "../common/platform.ts";
import type { FirstStartWatch } from "./left-out.ts";
import type { PodIdentity, PodSpec, Workload } from "./manifests/model.ts";
import type { ClusterNetwork } from "./network/cluster-network.ts";
import { folderOf, PodSandbox, type SandboxOptions } from "./sandbox.ts";

/** Everything on a pod's disk is attached to this. */
export const emptyPodDisk: Image = { names: new Map(), contents: new Map(), stored: noFiles };

/** A node that reboots gives its pod the same address in one of so many cases. */
const keptAddressOdds = 4;

/** The `count`th pod of a slot, from 1. A Deployment or a Job adds a suffix to the name of each. */
export function identityOf(spec: PodSpec, workload: Workload, count: number, address: string): PodIdentity {
  const hash = createHash("sha256").update(`${spec.node} ${count}`).digest("hex");
  const uid = hash.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
  const name = spec.podName ?? `${workload.name}-${hash.slice(-10, -5)}-${hash.slice(-5)}`;
  return { name, uid, address, hostAddress: `192.168.0.${2 + (createHash("sha256").update(spec.node).digest()[0]! % 250)}` };
}

/** A pod that still runs beside its replacement, on the same machine. */
export interface Predecessor {
  readonly address: string;
  isServing: boolean;
  isDeleted: boolean;
  /** Set once no rollout is left to delete it. */
  isOrphan: boolean;
}

/** What a slot asks of the kubelet about that pod. */
export interface PredecessorControl {
  deletePredecessor(): void;
  killPredecessor(): void;
}

export class PodSlot {
  readonly node: NodeId;
  readonly workload: Workload;
  readonly disk = new NodeDisk(emptyPodDisk);
  /** Whether a pod exists, even on a node without power. */
  hasPod = false;
  isTerminating = false;
  hasCompleted = false;
  /** Since when its pod is ready, in µs. */
  readySinceUs: number | undefined;
  /** Why its pod is not ready. */
  problem: () => string | undefined = () => "pending";
  /** Whether all containers of its pod run, except the init containers. */
  isRunning: () => boolean = () => false;
  /** How many of its containers have failed. */
  failures = 0;
  /** How the last of them did. */
  lastFailure: string | undefined;
  /** The first start of each version of its pod. */
  readonly firstStarts: { installation?: FirstStartWatch; upgrade?: FirstStartWatch } = {};
  predecessor: Predecessor | undefined;
  /** The kubelet of its latest pod. */
  kubelet: PredecessorControl | undefined;
  /** It tells the folders and processes of a pod from those of its predecessor. */
  suffix = "";
  private readonly claims = new Map<string, string>();
  private readonly watchers: (() => void)[] = [];
  private host: ProcessHost | undefined;
  /** Whether the next pod has got its address already. */
  private isPrepared = false;
  private readonly network: ClusterNetwork;
  private readonly view: RunView;
  private pods = 0;
  private sandboxes = 0;
  private spec: PodSpec | undefined;

  constructor(node: NodeId, workload: Workload, network: ClusterNetwork, view: RunView) {
    this.node = node;
    this.workload = workload;
    this.network = network;
    this.view = view;
  }

  get hasBegun(): boolean {
    return this.sandboxes > 0;
  }

  /** Creates a pod, or after a reboot starts the same one again. */
  createSandbox(host: ProcessHost, options: Pick<SandboxOptions, "spec" | "images" | "env">): PodSandbox {
    const { network, view, node } = this;
    const isNewPod = !this.hasPod;
    if (isNewPod && this.spec !== undefined && !this.isPrepared) this.logReplacement(host, this.spec);
    const keepsAddress = !isNewPod && view.draw(`address of ${node} after start ${this.sandboxes}`) % keptAddressOdds === 0;
    if (this.sandboxes++ > 0 && !keepsAddress && !this.isPrepared) network.renew(host);
    this.isPrepared = false;
    this.host = host;
    this.pods += Number(isNewPod);
    this.hasPod = true;
    this.spec = options.spec;
    const identity = identityOf(options.spec, this.workload, this.pods, host.address(node));
    const { disk, suffix, claims } = this;
    const ofSlot = { identity, disk, suffix, claims, names: network.dns, hasQuickSyncs: view.testsService };
    return new PodSandbox(host, { ...options, ...ofSlot }, isNewPod);
  }

  publish(address: string, { isServing, isTerminating }: { readonly isServing: boolean; readonly isTerminating: boolean }): void {
    const { node, predecessor } = this;
    if (predecessor?.address === address) {
      predecessor.isServing = isServing && !isTerminating;
      this.network.endpoints.publishFormer(node, { node, address, isServing, isTerminating });
      return;
    }
    if (isServing && predecessor?.isOrphan === true) this.deletePredecessor();
    this.readySinceUs = isServing && !isTerminating ? (this.readySinceUs ?? this.view.nowUs()) : undefined;
    this.network.endpoints.publish(node, { node, address, isServing, isTerminating });
  }

  /** Calls `watcher` once, when the next start will be that of another pod. */
  onReplacement(watcher: () => void): void {
    this.watchers.push(watcher);
  }

  /** What its pod cannot share with another on its machine. */
  get exclusiveResource(): string | undefined {
    const { spec, host } = this;
    if ([...(spec?.volumes.values() ?? [])].some(({ kind }) => kind === "claim")) return "a claim";
    return host?.udp.ports.some((port) => !host.tcp.chosenPorts.has(port)) ? "a UDP port" : undefined;
  }

  /** Connections that are on their way at `overlap` must already say which pod they mean. */
  expectOverlap(): void {
    if (this.hasPod) this.network.pin(this.node);
  }

  /** Creates the next pod while the present one runs on. It does nothing while the node cannot. */
  overlap(): void {
    const { view, node, network, pods } = this;
    const isPossible = (): boolean =>
      this.hasPod && !this.isTerminating && this.predecessor === undefined && view.nodes.isUp(node) && !view.nodes.isPaused(node);
    if (!isPossible()) return;
    view.enqueue(node, () => {
      // After a reboot, the pod may not have its sandbox yet.
      const { host } = this;
      if (!isPossible() || this.pods !== pods || host === undefined) return;
      this.logReplacement(host, this.spec!);
      const address = network.addSuccessor(host);
      this.predecessor = { address, isServing: this.readySinceUs !== undefined, isDeleted: false, isOrphan: false };
      this.suffix = this.suffix === "" ? "~2" : "";
      this.isPrepared = true;
      this.forget();
      view.startSuccessor(node);
    });
  }

  deletePredecessor(): void {
    const { predecessor } = this;
    if (predecessor === undefined || predecessor.isDeleted) return;
    predecessor.isDeleted = true;
    this.view.enqueue(this.node, () => this.kubelet?.deletePredecessor());
  }

  deletePredecessorWhenReady(): void {
    if (this.predecessor !== undefined) this.predecessor.isOrphan = true;
    if (this.readySinceUs !== undefined) this.deletePredecessor();
  }

  /** The predecessor has ended. */
  removePredecessor(): void {
    if (this.predecessor !== undefined) this.network.removePredecessor(this.node, this.predecessor.address);
    this.predecessor = undefined;
  }

  /** Its pod has been deleted, or has completed. */
  remove(host: ProcessHost): void {
    if (this.hasPod) this.network.release(host);
    this.forget();
  }

  onPowerCut(): void {
    this.kubelet?.killPredecessor();
    this.host = undefined;
    this.readySinceUs = undefined;
    if (this.isTerminating) this.forget();
    else this.network.endpoints.onPowerCut(this.node);
  }

  private forget(): void {
    this.hasPod = false;
    this.isTerminating = false;
    this.readySinceUs = undefined;
    this.network.endpoints.publish(this.node, undefined);
    for (const watcher of this.watchers.splice(0)) watcher();
  }

  private logReplacement(host: ProcessHost, { volumes, containers }: PodSpec): void {
    const places = [
      ...[...volumes].flatMap(([name, one]) => (one.kind === "emptyDir" ? [[folderOf(name, one), `the emptyDir ${name}`]] : [])),
      ...containers.map(({ name }) => [`container:${name}`, `the container ${name}, outside its volumes`]),
    ];
    const losses = places.flatMap(([name, place]) => {
      const folder = name + this.suffix;
      const files = this.disk.isAttached(folder) ? describeWrittenFiles(host, `/${folder}`) : undefined;
      return files === undefined ? [] : `in ${place} (${files})`;
    });
    const loss = losses.length === 0 ? "" : `, without what the old one wrote ${losses.join(" and ")}`;
    host.ctx.logEvent(`gets a new pod${loss}`, { kind: "platform", change: "recreated", losesFiles: losses.length > 0 });
  }
}
