/** The services of one run: the order of their starts, when they are ready, and the volumes that they share. */

import type { Disk, NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { ExecutableProcess } from "../../executables/process.ts";
import type { Condition } from "../../images/compose/model.ts";
import type { ContainerControl } from "../../machine/containers.ts";
import { Files } from "../../machine/disk/files.ts";
import type { Image, StoredFiles } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { MountedFiles } from "../../machine/disk/mounted-files.ts";
import { Divergence } from "../../machine/disk/stored.ts";
import { hashOfFolders } from "../../machine/disk/tree-hash.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { Exit, ProcessHost } from "../../machine/process.ts";
import type { ContainerMount } from "../../syscalls/container.ts";
import type { Locks } from "../../syscalls/files/locks.ts";
import { AddressTable } from "../common/address-table.ts";
import type { Placement } from "../common/launch.ts";
import { NodeDisk } from "../common/node-disk.ts";
import type { ContainerRun, ForeignMount, RunView } from "../common/platform.ts";
import type { Mount } from "../common/spec.ts";
import { AddressExchange } from "./address-exchange.ts";
import { type Health, HealthWatch } from "./health.ts";
import { type HookProgress, longestStopUsOf, OrderlyStop, runHooks } from "./hooks.ts";
import { platformGaps } from "./platform-gaps.ts";
import { Replacement } from "./replacement.ts";
import { restartPolicyOf } from "./restart-policy.ts";
import { addressPoolOf, isRepeated, type ServiceSpec } from "./spec.ts";

/** Health checks and entry scripts wait for tens of seconds, one service after the other. */
const longestStartMs = 300_000;
/** A container that is busy without listening may be a job that forms the cluster. The start waits this long for it, in µs. */
const graceUs = 60_000_000;
/** Beside an HTTP service, one that always restarts is a worker and no job, so it gets only this long, in µs. */
const workerGraceUs = 10_000_000;
/** A process that sleeps for longer only keeps its container alive. */
const idleMs = 600_000;

interface Store {
  readonly disk: Disk;
  readonly image: Image;
}

/** It outlives the node's power cuts. */
interface NodeState extends Store {
  readonly spec: ServiceSpec;
  readonly health: Health;
  readonly replacement: Replacement;
  /** Hears of each read of its files. */
  readonly onRead: (id: string) => void;
  /** When it could first start, and when it did. */
  releasedUs?: number;
  startedUs?: number;
  latest?: { readonly process: ExecutableProcess; readonly host: ProcessHost; readonly checks: HealthWatch | undefined };
  stop?: OrderlyStop;
  /** Set from a stop for a dependency's recreation until its next start. */
  awaitsDependencies?: boolean;
  /** Set from a stop for a reboot until its next start is due. */
  isRebooting?: boolean;
  hasListened?: boolean;
  /** The versions of its job that have succeeded. */
  readonly done: Set<string>;
  /** The `post_start` hooks of its latest version. Compose runs them when it creates a container, and no restart does. */
  hooks?: HookProgress & { readonly version: string; readonly count: number };
}

const versionOf = ({ image, startup }: ServiceSpec): string => JSON.stringify([image.digest, startup.argv]);
const awaitsHooks = ({ spec, hooks, done }: NodeState): boolean =>
  done.size === 0 && (hooks === undefined ? spec.postStart.length > 0 : hooks.succeeded < hooks.count);
const isOwnFolder = ({ home, target }: Mount, node: NodeId): boolean =>
  home?.isOnDisk === true && home.node === node && home.path === target;
const forOneDisk = (image: Image): Image => ({ ...image, divergence: new Divergence(image.names.keys()) });

export class ComposeRun implements ContainerRun {
  readonly view: RunView;
  readonly addressing: AddressTable;
  readonly longestStartMs = longestStartMs;
  private readonly exchange: AddressExchange;
  private readonly nodes = new Map<NodeId, NodeState>();
  private readonly ready = new Set<NodeId>();
  /** The shared volumes that are on no node's disk. */
  private readonly separate = new Map<string, Store>();

  /** Whether the start is over, and health checks go on. */
  private checksHealth = false;

  constructor(view: RunView, addressing?: Addressing) {
    this.view = view;
    this.addressing = new AddressTable(addressing, view);
    this.exchange = new AddressExchange(this.addressing, view, (node) => this.awaitsRestart(node));
  }

  /** Called before each machine of a node is created. Returns the image for its disk. */
  add(spec: ServiceSpec, disk: Disk, image: Image, onRead: NodeState["onRead"]): Image {
    if (!this.nodes.has(spec.node)) {
      const own = new NodeDisk(image);
      const replacement = new Replacement(own, this.addressing, this.view.keepsAddresses);
      if (spec.containerId !== undefined) this.addressing.rename(spec.node, spec.containerId);
      this.nodes.set(spec.node, {
        spec,
        disk,
        image: own.image,
        onRead,
        replacement,
        health: { state: "starting" },
        done: new Set(),
      });
    }
    return this.nodes.get(spec.node)!.image;
  }

  /** `contents`: the files of this version of the service. */
  controlOf(spec: ServiceSpec, contents: StoredFiles): ContainerControl {
    const stateOf = (): NodeState => this.nodes.get(spec.node)!;
    return {
      isSupervised: false,
      // A role with `image` is from no compose file, and cannot state a policy.
      restartPolicy: restartPolicyOf(spec.names === undefined ? { restart: "always" } : spec.service),
      longestStopUs: longestStopUsOf(spec),
      isHeld: () => stateOf().awaitsDependencies === true && spec.dependsOn.some((one) => this.isReplacing(one)),
      takeReboot() {
        const { isRebooting = false } = stateOf();
        stateOf().isRebooting = false;
        return isRebooting;
      },
      hashOfFiles: (host) => this.hashOfFiles(host),
      beforeStart: (host) => this.beforeStart(spec, contents, host),
      onPowerCut: () => this.exchange.onStop(spec.node, false),
      stop: (order, running) => {
        const { replacement, latest } = stateOf();
        replacement.isDue ||= order.recreates;
        stateOf().awaitsDependencies ||= order.isDependent === true;
        this.exchange.onStop(spec.node, true);
        // The process of a machine that has lost power is not dead yet.
        if (latest === undefined || latest.process !== running) return false;
        const stop = new OrderlyStop(latest.process, latest.host, spec, order, this.view);
        stateOf().stop = stop;
        return stop.begin(stateOf().isRebooting === true);
      },
      afterStop: (host) => {
        this.exchange.onStop(spec.node, false);
        stateOf().stop?.onEnd();
        delete stateOf().stop;
        stateOf().replacement.afterStop(spec, host);
      },
    };
  }

  /** The service with the host name of its present container. */
  named(spec: ServiceSpec): ServiceSpec {
    return this.nodes.get(spec.node)!.replacement.named(spec);
  }

  placementOf(spec: ServiceSpec, host: ProcessHost, isHarmed: boolean): Placement {
    const shared = spec.mounts.flatMap((mount) => this.sharedMountOf(host, mount, isHarmed) ?? []);
    const sharesVolumes = spec.mounts.some(({ home }) => home !== undefined);
    return {
      ...this.nodes.get(spec.node)!.replacement.placementOf(spec, host, shared),
      otherLocks: sharesVolumes ? () => this.locksBeside(spec.node) : undefined,
    };
  }

  onReady(): void {
    this.checksHealth = this.view.checksHealthThroughout;
    if (!this.checksHealth) return;
    for (const [node, state] of this.nodes)
      if (state.spec.health !== undefined) this.view.enqueue(node, () => state.latest?.checks?.watch(true));
  }

  onReboot(node: NodeId): void {
    const state = this.nodes.get(node);
    if (state !== undefined) state.isRebooting = true;
  }

  /** By now the jobs have finished, and the servers have written their data. */
  onEnd(): void {
    const lasting = [...this.nodes.values()].filter(({ done, startedUs }) => done.size === 0 && startedUs !== undefined);
    for (const text of platformGaps(lasting)) recordObservation("platform-difference", text, { times: 0 });
  }

  /** Whether the node is a container that has yet to start for the first time. */
  isWaiting(node: NodeId): boolean {
    return this.nodes.has(node) && this.nodes.get(node)!.startedUs === undefined;
  }

  /** `delayMs`: how long the part of its first start takes that is skipped. @throws CannotHostError if it can never start */
  mayStart({ node, dependsOn, mounts }: ServiceSpec, delayMs: number): boolean {
    const state = this.nodes.get(node)!;
    if (state.startedUs !== undefined) return true;
    if (this.view.nowUs() > longestStartMs * 1_000)
      throw new CannotHostError(`${node} has not started after ${longestStartMs / 1_000} s: ${this.pending()[0]![1]}`);
    if (dependsOn.filter((dependency) => this.blocks(node, dependency)).length > 0) return false;
    if (mounts.some(({ home }) => home !== undefined && !this.nodes.has(home.node))) return false;
    state.releasedUs ??= this.view.nowUs();
    return this.view.nowUs() >= state.releasedUs + delayMs * 1_000;
  }

  /** This is what `docker compose up --wait` waits for. */
  isReady(node: NodeId): boolean {
    const { health, latest } = this.nodes.get(node) ?? {};
    return health?.state !== "healthy" || (!this.isStopped(node) && latest?.checks?.hasPassed !== false);
  }

  /** Whether the node is a container that has run, and does not run now. */
  isStopped(node: NodeId): boolean {
    const latest = this.nodes.get(node)?.latest;
    return latest !== undefined && (latest.process.isDead || !this.view.hasPower(node));
  }

  onLaunch(spec: ServiceSpec, process: ExecutableProcess, host: ProcessHost): void {
    const { node, postStart, awaitedAs } = spec;
    const state = this.nodes.get(node)!;
    state.hasListened ||= state.latest?.process.hasListened === true;
    const checks = spec.health && new HealthWatch(process, host, spec.health);
    state.latest = { process, host, checks };
    delete state.stop;
    state.startedUs ??= this.view.nowUs();
    state.releasedUs ??= state.startedUs;
    const version = versionOf(spec);
    if (state.hooks?.version !== version) state.hooks = { version, count: postStart.length, succeeded: 0, mayRetry: true };
    runHooks(process, host, postStart, state.hooks);
    if (state.health.state === "starting") checks?.awaitResult(state.health, awaitedAs.includes("service_healthy"));
    else checks?.watch(this.checksHealth);
  }

  onExit(spec: ServiceSpec, { code }: Exit, isTerminating: boolean): void {
    const { hasListened, latest, done } = this.nodes.get(spec.node)!;
    const isJob = spec.awaitedAs.includes("service_completed_successfully") || !(hasListened || latest?.process.hasListened);
    if (code === 0 && !isTerminating && isJob) done.add(versionOf(spec));
  }

  /** After the heal, hooks may fail for `settleUs` while the servers recover. The next failure ends the run, unless the system `isExcused`. */
  finishHooks(cluster: Pick<Cluster, "nowUs" | "runWhile" | "stop">, settleUs: number, isExcused: boolean): void {
    const unfinished = (): NodeState[] =>
      [...this.nodes.values()].filter(
        (state) => state.latest !== undefined && !this.isStopped(state.spec.node) && awaitsHooks(state),
      );
    if (unfinished().length > 0 && !isExcused) {
      cluster.runWhile(cluster.nowUs + settleUs, () => unfinished().length > 0);
      for (const { hooks } of unfinished()) hooks!.mayRetry = false;
      cluster.runWhile(cluster.nowUs + settleUs, () => unfinished().length > 0);
    }
    if (cluster.stop !== undefined) return;
    for (const { spec } of unfinished())
      recordObservation("unclean-stop", `the post_start hooks of ${spec.node} had not succeeded when the run ended`);
  }

  /** A job may delete the data that it has prepared, so it runs again only with another image or command. */
  isDone(spec: ServiceSpec): boolean {
    return !isRepeated(spec, this.view.testsService) && this.nodes.get(spec.node)!.done.has(versionOf(spec));
  }

  /** The nodes whose first start is not over, each with a sentence that says why. Those that wait for others come last. */
  pending(): [NodeId, string][] {
    const pending: [NodeId, string][] = [];
    for (const [node, state] of this.nodes) {
      const why = this.ready.has(node) ? undefined : this.whyPending(state);
      if (why === undefined) this.ready.add(node);
      else pending.push([node, `${node} ${why}`]);
    }
    return pending.sort(([a], [b]) => Number(this.isWaiting(a)) - Number(this.isWaiting(b)));
  }

  private beforeStart(spec: ServiceSpec, contents: StoredFiles, host: ProcessHost): void {
    const state = this.nodes.get(spec.node)!;
    const { replacement } = state;
    const isRecreated = replacement.isDue;
    state.awaitsDependencies = false;
    if (replacement.beforeStart(spec, contents, host)) delete state.hooks;
    const pool = addressPoolOf(spec);
    if (pool === undefined || !this.view.exchangesAddresses) return;
    if (this.exchange.beforeStart(host, pool, isRecreated)) replacement.hasMoved = true;
  }

  /**
   * Whether a dependency has yet to get its new container, or to pass the health check that is awaited. After the heal no check is
   * awaited, since the deadline for recovery does not allow for its interval.
   */
  private isReplacing([node, condition]: ServiceSpec["dependsOn"][number]): boolean {
    const { view } = this;
    const state = this.nodes.get(node);
    if (state === undefined || view.staysAway(node) || this.isDone(state.spec)) return false;
    if (state.replacement.isDue || view.graceEndsUs(node) !== undefined) return true;
    return condition === "service_healthy" && !view.hasHealed() && !this.isReady(node);
  }

  /** Whether the node's container has stopped, and will start again. */
  private awaitsRestart(node: NodeId): boolean {
    const { spec, replacement } = this.nodes.get(node)!;
    return this.isStopped(node) && !replacement.isDue && !this.isDone(spec) && !this.view.staysAway(node);
  }

  /** Undefined for a mount that is simply a folder of the node's own disk. */
  private sharedMountOf(host: ProcessHost, mount: Mount, isHarmed: boolean): ContainerMount | undefined {
    const { target, home } = mount;
    if (home === undefined || isOwnFolder(mount, host.id)) return undefined;
    const owner = this.nodes.get(home.node)!;
    const diskName = home.isOnDisk ? home.node : `${home.node}:${home.path}`;
    if (!home.isOnDisk && !this.separate.has(diskName))
      this.separate.set(diskName, { disk: memoryDisk(), image: forOneDisk(owner.image) });
    const { disk, image } = this.separate.get(diskName) ?? owner;
    const files = new MountedFiles({ disk, image, source: home.path, target, guest: host.id }, () => host.now());
    let reportedPorts: number | undefined;
    files.onAccess = (id, how) => {
      if (how === "reads") owner.onRead(id);
      if (how === "reads" || !isHarmed || reportedPorts === host.tcp.ports.length) return;
      reportedPorts = host.tcp.ports.length;
      this.reportUntested(host, mount);
    };
    return { target, files, diskName };
  }

  /** The mounts of a node that are not simply folders of its own disk. */
  foreignMountsOf(node: NodeId): ForeignMount[] {
    return (this.nodes.get(node)?.spec.mounts ?? []).flatMap((mount): ForeignMount[] => {
      const { target, home, isTmpfs } = mount;
      if (isTmpfs === true) return [{ target }];
      if (home === undefined || isOwnFolder(mount, node)) return [];
      const store = home.isOnDisk ? this.nodes.get(home.node) : this.separate.get(`${home.node}:${home.path}`);
      return store === undefined ? [] : [{ target, source: { disk: store.disk, image: store.image, path: home.path } }];
    });
  }

  /** No fault fails these reads, and they count as no effect of one. */
  private hashOfFiles(host: ProcessHost): string {
    const shared = this.foreignMountsOf(host.id).flatMap(({ source }) =>
      source === undefined
        ? []
        : [[new Files(source.disk, "/", () => 0, source.image, { guest: "viewer" }), source.path] as const],
    );
    return hashOfFolders([[host.files.viewOn(host.ctx.drive().direct!, true), "/"], ...shared]);
  }

  private locksBeside(node: NodeId): Locks[] {
    const others = [...this.nodes].filter(([other]) => other !== node && this.view.hasPower(other));
    return others.flatMap(([, { latest }]) => (latest?.process.isDead === false ? latest.process.locks : []));
  }

  /** @throws CannotHostError if it always will */
  private blocks(node: NodeId, [other, condition, isRequired]: ServiceSpec["dependsOn"][number]): boolean {
    const health = this.nodes.get(other)?.health;
    if (condition !== "service_healthy" || health?.state !== "unhealthy") return !this.hasReached(other, condition);
    if (!isRequired) return false;
    throw new CannotHostError(`${node} cannot start, because ${other} is unhealthy: its health check ${health.problem}`);
  }

  /** A server writes to a volume that no fault reaches. That is an error if the other writers have turned out to be jobs. */
  private reportUntested(host: ProcessHost, { target, rivals = [] }: Mount): void {
    if (!this.view.testsDisks) return;
    const states = rivals.map((node) => this.nodes.get(node));
    const names = [...new Set(states.map((state, i) => state?.spec.name ?? rivals[i]))].join(", ");
    const problem = `the role ${host.ctx.role} writes to the shared volume ${target}, on which power cuts and disk faults are not tested`;
    const sentence = `${problem}, because ${names} may write to it too; to test them, list the other services under \`compose.unharmed\``;
    if (rivals.length === 0) recordObservation("platform-difference", problem, { sparesVolume: true });
    else if (states.every((state) => state !== undefined && this.isDone(state.spec)) && host.tcp.ports.length > 0)
      host.escaped(new CannotHostError(sentence));
    else recordObservation("platform-difference", sentence, { sparesVolume: true });
  }

  private hasReached(node: NodeId, condition: Condition): boolean {
    const state = this.nodes.get(node);
    if (state === undefined) return false;
    if (awaitsHooks(state)) return false;
    if (condition === "service_started") return state.releasedUs !== undefined;
    return condition === "service_healthy" ? state.health.state === "healthy" : state.done.size > 0;
  }

  private whyPending(state: NodeState): string | undefined {
    const { spec, latest, health, done, startedUs = 0 } = state;
    if (done.size > 0) return undefined;
    if (latest === undefined) {
      const unmet = spec.dependsOn.find(([other, condition]) => !this.hasReached(other, condition));
      return unmet === undefined ? "has not started" : `waits for ${unmet[1]} of ${unmet[0]}`;
    }
    const { process, host } = latest;
    if (process.isDead) return "keeps exiting";
    if (awaitsHooks(state)) return "has not finished its post_start hooks";
    if (spec.awaitedAs.includes("service_completed_successfully")) return "has not completed";
    if (spec.health !== undefined && health.state === "starting")
      return `is not healthy: its health check ${health.problem ?? "has not ended"}`;
    const isListening = host.tcp.ports.length > 0;
    const nowMs = this.view.nowUs() / 1_000;
    const isIdle = host.tcp.open === 0 && (process.nextMs ?? Number.POSITIVE_INFINITY) > nowMs + idleMs;
    const isSettled = isListening || isIdle || spec.hasCommands || this.view.signalsReadiness(spec.node);
    const { testsService } = this.view;
    const waitUs = testsService && isRepeated(spec, true) ? workerGraceUs : graceUs;
    if (!isSettled && this.view.nowUs() < startedUs + waitUs) return "is neither listening nor finished";
    if (health.state === "unhealthy")
      recordObservation("platform-advice", `${spec.node} was unhealthy at the start: its health check ${health.problem}`);
    if (!isSettled && !testsService)
      recordObservation(
        "platform-advice",
        `the start has waited ${graceUs / 1e6} s for ${spec.node} to listen or end; if it never does, list it under \`compose.unharmed\`, and define \`ready\``,
      );
    return undefined;
  }
}
