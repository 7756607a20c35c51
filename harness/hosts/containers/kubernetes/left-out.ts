/** A pod that never gets ready may wait for an object that the simulation leaves out. A violation then says nothing about the pod. */

import { recordLimit } from "../../nodejs/diagnostics/limits.ts";
import type { RunView } from "../common/platform.ts";
import type { LeftOut } from "./manifests/model.ts";

/** A run that ends sooner after a pod's creation has failed for another reason, in µs. Every start is given more time. */
const minWaitUs = 25_000_000;
const maxNamed = 4;

interface Slot {
  readonly node: string;
  readonly failures: number;
  readonly hasCompleted: boolean;
  problem(): string | undefined;
}

/** The first start of one version of one pod, through all its replacements. */
export class FirstStartWatch {
  hasBeenReady = false;
  private readonly slot: Slot;
  private readonly leftOut: readonly LeftOut[];
  private readonly earlierFailures: number;
  private readonly isOverdue: () => boolean;

  constructor(slot: Slot, kind: string, leftOut: readonly LeftOut[], view: Pick<RunView, "nowUs">) {
    this.slot = slot;
    this.leftOut = leftOut;
    this.earlierFailures = slot.failures;
    const dueUs = view.nowUs() + minWaitUs;
    this.isOverdue = () => view.nowUs() >= dueUs;
    recordLimit(`the ${kind} of ${slot.node}`, {
      matters: () => this.suspicion !== undefined,
      sentence: () => `${slot.node} never got ready, and ${this.suspicion}; it is ${slot.problem() ?? "still running"}`,
    });
  }

  /** Continues a sentence about the pod. One that crashes may lack what a Job prepares, whereas pods wait for other objects. */
  get suspicion(): string | undefined {
    const { slot } = this;
    if (this.hasBeenReady || slot.hasCompleted || !this.isOverdue()) return undefined;
    const suspects = this.leftOut.filter(({ isJob }) => isJob || slot.failures === this.earlierFailures);
    if (suspects.length === 0) return undefined;
    const titles = suspects.toSorted((a, b) => Number(b.isJob) - Number(a.isJob)).map(({ title }) => title);
    const more = titles.length > maxNamed ? ` and ${titles.length - maxNamed} more` : "";
    return `may wait for what is not simulated: ${titles.slice(0, maxNamed).join(", ")}${more}`;
  }
}
