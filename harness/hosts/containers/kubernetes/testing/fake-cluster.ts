/** A real control plane, for which a test plays the kubelets and the clock. */

import type { NodeId } from "../../../../protocol.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import type { RunView } from "../../common/platform.ts";
import { ControlPlane } from "../control-plane.ts";
import type { Manifests, Service } from "../manifests/model.ts";
import { controller, object, podSpec, podsOf, read } from "../manifests/testing/samples.ts";
import type { PodImages } from "../pod-images.ts";

/** Three pods with the port "sql", below the Service "peers". */
export const statefulSet = (name: string, spec: object = {}, container: object = {}): object =>
  controller(
    "StatefulSet",
    name,
    { replicas: 3, serviceName: "peers", ...spec },
    podSpec({ ports: [{ name: "sql", containerPort: 6000 }], ...container }),
  );

/** It leads from port 5432 to the pods of "db". */
export const service = (name: string, spec: object = {}): object =>
  object("Service", name, {
    spec: { selector: { app: "db" }, ports: [{ name: "sql", port: 5432, targetPort: "sql" }], ...spec },
  });

/** The first address of the `i`th pod is 10.244.`i`.2. */
export class FakeCluster {
  nowUs = 0;
  isCalm = true;
  /** The result of every draw. */
  drawn = 0;
  readonly withoutPower = new Set<NodeId>();
  readonly away = new Set<NodeId>();
  readonly manifests: Manifests;
  readonly plane: ControlPlane;
  readonly nodes: readonly NodeId[];
  private readonly timers: { readonly atUs: number; readonly action: () => void }[] = [];
  /** By pod that a controller has deleted: what to call at its end. */
  private readonly deletions = new Map<NodeId, (isOwn: boolean) => void>();
  /** The nodes that a controller has stopped, and not started again. */
  private readonly stopped = new Set<NodeId>();

  constructor(objects: readonly object[]) {
    this.manifests = read(objects);
    this.nodes = podsOf(this.manifests).map(({ node }) => node);
    const view: Partial<RunView> = {
      stacks: new Map(),
      nowUs: () => this.nowUs,
      isCalm: () => this.isCalm,
      draw: () => this.drawn,
      hasPower: (node) => !this.withoutPower.has(node) && !this.stopped.has(node),
      staysAway: (node) => this.away.has(node),
      enqueue: (_node, work) => work(),
      startSuccessor: (node) => this.boot(node),
      nodes: {
        later: (afterUs, action) => this.timers.push({ atUs: this.nowUs + afterUs, action }),
        terminate: (_id, node, _graceUs, then) => {
          if (this.deletions.has(node)) return false;
          this.terminate(node).deletions.set(node, then);
          return true;
        },
        restart: (_id, node) => this.stopped.delete(node),
        effect() {},
        isUp: (node) => !this.withoutPower.has(node) && !this.stopped.has(node),
        isPaused: () => false,
      },
    };
    const addresses = new Map(this.nodes.map((node, i) => [node, `10.244.${i}.2`]));
    this.plane = new ControlPlane(this.manifests, { addresses, aliases: new Map() }, view as RunView);
  }

  /** The nodes that have a pod. */
  get pods(): NodeId[] {
    return this.nodes.filter((node) => this.plane.slotOf(node).hasPod);
  }

  serviceNamed(name: string): Service {
    return this.manifests.services.find((one) => one.name === name)!;
  }

  addressOf(node: NodeId): string {
    return this.plane.addressing.addresses.get(node)!;
  }

  wait(seconds: number): this {
    const untilUs = this.nowUs + Math.round(seconds * 1_000_000);
    const { timers } = this;
    while (timers.some(({ atUs }) => atUs <= untilUs)) {
      const { atUs, action } = timers.sort((a, b) => a.atUs - b.atUs).shift()!;
      this.nowUs = atUs;
      action();
    }
    this.nowUs = untilUs;
    return this;
  }

  /** Changes every template. Returns the list to which each pod is added when it is replaced. */
  rollOut(): NodeId[] {
    const replaced: NodeId[] = [];
    this.plane.controllers.rollOut({ id: "f", nodes: this.nodes, downUs: 200_000, onReplace: (node) => replaced.push(node) });
    this.wait(1);
    return replaced;
  }

  /** The nodes with a pod that has been deleted, and still runs. */
  get terminating(): NodeId[] {
    const slots = this.nodes.map((node) => this.plane.slotOf(node));
    return slots.flatMap(({ node, isTerminating, predecessor }) => (isTerminating || predecessor?.isDeleted ? node : []));
  }

  /** Creates the missing pods that their controllers allow. */
  reconcile(): this {
    for (const node of this.nodes) {
      const slot = this.plane.slotOf(node);
      if (this.stopped.has(node)) continue;
      if (!slot.hasPod && !slot.hasCompleted && this.plane.obstacleOf(slot) === undefined) this.boot(node);
    }
    return this;
  }

  boot(node: NodeId): this {
    const spec = podsOf(this.manifests).find((pod) => pod.node === node)!;
    this.withoutPower.delete(node);
    this.plane.slotOf(node).createSandbox(this.hostOf(node), { spec, images: {} as PodImages, env: {} });
    return this.setReady(node, false);
  }

  /** Creates all pods, makes them ready, and waits until that is known. */
  startAll(): this {
    for (const node of this.nodes) this.boot(node).setReady(node);
    return this.wait(2);
  }

  setReady(node: NodeId, isServing = true): this {
    const slot = this.plane.slotOf(node);
    slot.publish(this.addressOf(node), { isServing, isTerminating: slot.isTerminating });
    return this;
  }

  /** The pod still serves if it was ready. */
  terminate(node: NodeId): this {
    const slot = this.plane.slotOf(node);
    slot.isTerminating = true;
    return this.setReady(node, slot.readySinceUs !== undefined);
  }

  remove(node: NodeId): this {
    const slot = this.plane.slotOf(node);
    if (slot.predecessor === undefined) slot.remove(this.hostOf(node));
    else slot.removePredecessor();
    const onEnded = this.deletions.get(node);
    if (!this.deletions.delete(node)) return this;
    this.stopped.add(node);
    onEnded!(true);
    return this.wait(1);
  }

  cutPower(node: NodeId): this {
    this.withoutPower.add(node);
    this.plane.slotOf(node).onPowerCut();
    return this;
  }

  private hostOf(id: NodeId): ProcessHost {
    const ctx = { servers: this.nodes, logEvent() {} };
    return {
      id,
      ctx,
      tcp: { loseConnections() {}, retireListeners() {} },
      udp: { ports: [] },
      now: () => 0,
      address: () => this.addressOf(id),
    } as unknown as ProcessHost;
  }
}
