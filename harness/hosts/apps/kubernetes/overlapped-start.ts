/**
 * Shortens the start of a StatefulSet with OrderedReady, whose pods would wait out the initial
 * delays of their probes one after the other. A pod whose probes already succeed is published as
 * ready, so that the next one is created. The kubelet knows nothing of that: its probes keep their
 * times, and the start lasts until it has found every pod ready.
 */

import type { StartOverlap } from "../containers/platform.ts";
import type { Pod } from "./kubelet/pod.ts";
import type { PodContainer, PodSpec, Probe } from "./manifests/model.ts";
import type { PodSlot } from "./pod-slot.ts";

/** A shorter initial delay is waited out, in ms. */
const minDelayMs = 10_000;
const lookEveryMs = 1_000;

type Slot = Pick<PodSlot, "node" | "workload" | "failures" | "publish">;

const delayOf = (probe: Probe | undefined): number =>
  probe ? probe.initialDelayMs + probe.successThreshold * probe.periodMs : 0;

/** How long probes that always succeed can keep a running pod unready, in ms. */
export function readinessDelayMs(containers: readonly PodContainer[]): number {
  const delays = containers.map((one) => delayOf(one.startupProbe) + delayOf(one.readinessProbe));
  return Math.max(0, ...delays);
}

function initialDelayMs({ containers }: PodSpec): number {
  const probes = containers.flatMap((one) => [one.startupProbe, one.readinessProbe]);
  return Math.max(...probes.map((probe) => probe?.initialDelayMs ?? 0));
}

const portsOf = ({ host }: Pod): string => [...host.tcp.ports].sort().join();

const programsOf = (pod: Pod): string[] => pod.programs().flatMap((one) => (one.isIncidental ? [] : one.name));

/** A pod at the moment at which it was published early. */
interface Published {
  readonly atUs: number;
  readonly ports: string;
  readonly programs: readonly string[];
}

/** Whether a process has ended without a successor, as a set-up script in the background does. */
function hasFewerProcesses(pod: Pod, { programs }: Published): boolean {
  const current = programsOf(pod);
  const count = (names: readonly string[], name: string): number => names.filter((one) => one === name).length;
  return programs.some((name) => count(current, name) < count(programs, name));
}

export class OverlappedStart implements StartOverlap {
  /** The pods that are published as ready, although the kubelet has yet to find that. */
  private readonly early = new Set<Slot>();
  private readonly pods = new Map<Slot, Pod>();
  /** By workload, in µs. */
  private readonly savingsUs = new Map<string, number>();
  /** The value of `setbacks` when the first pod was published early. */
  private earlierSetbacks: number | undefined;
  private hasUsedDelay = false;
  private isOver = false;

  get hasBegun(): boolean {
    return this.earlierSetbacks !== undefined;
  }

  get savedUs(): number {
    return Math.max(0, ...this.savingsUs.values());
  }

  get isDoubtful(): boolean {
    if (this.isOver || !this.hasBegun) return false;
    return this.hasUsedDelay || this.setbacks !== this.earlierSetbacks;
  }

  end(): void {
    this.isOver = true;
  }

  isEarly(slot: Slot): boolean {
    return this.early.has(slot);
  }

  /** Gets each pod when its controller creates it. */
  onCreation(slot: Slot, pod: Pod): void {
    if (this.isOver) return;
    this.pods.set(slot, pod);
    const { isOrdered, pods } = slot.workload;
    const isAwaited = isOrdered && pods.at(-1)!.node !== slot.node;
    if (isAwaited && initialDelayMs(pod.spec) >= minDelayMs) this.tryProbes(slot, pod);
  }

  /** A number that grows whenever a container of any pod fails or restarts. */
  private get setbacks(): number {
    let count = 0;
    for (const [slot, pod] of this.pods) count += slot.failures + pod.restarts;
    return count;
  }

  private tryProbes(slot: Slot, pod: Pod): void {
    const onResult = (areOk: boolean): void => {
      const ageMs = pod.host.elapsed() - pod.startedMs;
      if (pod.isReady || ageMs >= initialDelayMs(pod.spec)) return;
      if (areOk) this.publish(slot, pod);
      else this.tryProbes(slot, pod);
    };
    pod.loop.after(lookEveryMs, () => pod.tryProbes(onResult));
  }

  private publish(slot: Slot, pod: Pod): void {
    const { host } = pod;
    this.earlierSetbacks ??= this.setbacks;
    this.early.add(slot);
    slot.publish(host.address(host.id), { isServing: true, isTerminating: false });
    const line = "counts as ready before the initial delay of its probes, to shorten the start";
    host.ctx.logEvent(line, { kind: "platform", change: "ready" });
    this.awaitKubelet(slot, pod, { atUs: pod.nowUs(), ports: portsOf(pod), programs: programsOf(pod) });
  }

  /** A pod that changes its ports or ends a process meanwhile, or gets ready late, has needed its delay. */
  private awaitKubelet(slot: Slot, pod: Pod, published: Published): void {
    const waitedUs = pod.nowUs() - published.atUs;
    const limitUs = 1_000 * (readinessDelayMs(pod.spec.containers) + lookEveryMs);
    if (portsOf(pod) !== published.ports || waitedUs > limitUs) this.hasUsedDelay = true;
    else if (pod.isReady) {
      this.hasUsedDelay ||= hasFewerProcesses(pod, published);
      const { name } = slot.workload;
      this.savingsUs.set(name, (this.savingsUs.get(name) ?? 0) + waitedUs);
      this.early.delete(slot);
    } else pod.loop.after(lookEveryMs, () => this.awaitKubelet(slot, pod, published));
  }
}
