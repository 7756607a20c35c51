/**
 * Decides whether an edit counts as saved, so that it must reach every replica. Any other edit may vanish.
 *
 * A library that writes in the background cannot keep an edit whose process is killed at once, so a rule that is too strict blames correct
 * code. Each rule is therefore applied to the life of the very process that responded, and every doubt counts in favour of the library.
 *
 * Example, under `after 1s`: tab1 responds at 2.0 s, is hidden from 2.4 s to 5.0 s, and is killed at 5.3 s. It has run for 0.7 s that count,
 * so the edit is not saved. Without the kill, it is saved at 5.6 s.
 */

import type { CustomResult } from "../../protocol/edits.ts";
import type { NodeId } from "../../protocol.ts";
import type { LifeEvent } from "../../sim/model/lives.ts";
import { formatUs } from "../../text/units.ts";
import type { RecordedOperation } from "../checkers/operations.ts";
import type { EditsRecording, SavedRule } from "./recording.ts";

/** A local response reaches its client after this time. */
const responseUs = 1;

type Circumstances = Pick<EditsRecording, "saved" | "lives" | "discarded" | "profiles" | "destroyed">;
type Edit = Pick<RecordedOperation, "input" | "outcome" | "output" | "invokedAtUs" | "returnedAtUs">;

export const replicaOf = ({ input }: Pick<RecordedOperation, "input">): NodeId => input["replica"] as NodeId;

/** Whether the replica has responded that it made the edit. It may instead have found nothing to remove or to edit. */
export function wasMade({ input, outcome, output }: Pick<Edit, "input" | "outcome" | "output">): boolean {
  if (outcome !== "ok") return false;
  return input.f === "custom-edit" ? (output as CustomResult).made !== null : input.f !== "remove" || output !== false;
}

/** Whether two replicas are the same, or share their storage. */
function sharesStorage({ profiles }: Circumstances, one: NodeId, other: NodeId): boolean {
  return one === other || (Object.hasOwn(profiles, one) && profiles[one] === profiles[other]);
}

/**
 * When the edit came to count as saved, in µs. It is Infinity if it never did, and may lie after the end of the run. `compared`: the replicas
 * that run at the end. Storage that none of them has, or that a fault has destroyed, may hold the only copy of an edit.
 * So may any write that was under way between the request and that time, if the browser has discarded it.
 */
export function savedAtUs(edit: Edit, circumstances: Circumstances, compared: readonly NodeId[]): number {
  const { saved, destroyed, lives, discarded = [] } = circumstances;
  const replica = replicaOf(edit);
  const isShared = (other: NodeId): boolean => sharesStorage(circumstances, replica, other);
  if (!wasMade(edit) || !compared.some(isShared) || destroyed.some(isShared)) return Number.POSITIVE_INFINITY;
  const repliedUs = edit.returnedAtUs - responseUs;
  const life = { replica, isShared, invokedAtUs: edit.invokedAtUs, repliedUs };
  const atUs =
    saved.kind === "after" ? ranForUs(saved.us, life, lives) : saved.kind === "at-close" ? leftAtUs(life, lives) : repliedUs;
  const isDiscarded = discarded.some(
    (write) => isShared(write.node) && write.atUs >= edit.invokedAtUs && write.beganAtUs <= atUs,
  );
  return isDiscarded ? Number.POSITIVE_INFINITY : atUs;
}

/** The process that has responded to an edit. */
interface Life {
  readonly replica: NodeId;
  readonly invokedAtUs: number;
  readonly repliedUs: number;
  isShared(other: NodeId): boolean;
}

const isEndOf = ({ replica, invokedAtUs }: Life, { node, atUs, change }: LifeEvent): boolean =>
  node === replica && atUs >= invokedAtUs && (change === "left" || change === "killed");

/** Follows what keeps a replica from writing: a full disk, or a stopped tab of its profile, which may hold a lock or a transaction. */
function trackObstacles(obstacles: Set<string>, life: Life, { node, change }: LifeEvent): void {
  if ((change === "stopped" || change === "full") && life.isShared(node)) obstacles.add(`${change} ${node}`);
  else if (change === "resumed") obstacles.delete(`stopped ${node}`);
  else if (change === "freed") obstacles.delete(`full ${node}`);
}

/** When the process has run unhindered for `forUs` since its response. */
function ranForUs(forUs: number, life: Life, events: readonly LifeEvent[]): number {
  const obstacles = new Set<string>();
  let isThrottled = false;
  let [sinceUs, leftUs] = [life.repliedUs, forUs];
  for (const event of events) {
    if (event.atUs > sinceUs) {
      const ranUs = isThrottled || obstacles.size > 0 ? 0 : event.atUs - sinceUs;
      // A timer that is due at the very moment of a fault may not have run.
      if (ranUs > leftUs) return sinceUs + leftUs;
      [sinceUs, leftUs] = [event.atUs, leftUs - ranUs];
    }
    if (isEndOf(life, event)) return Number.POSITIVE_INFINITY;
    trackObstacles(obstacles, life, event);
    if (event.node === life.replica && (event.change === "throttled" || event.change === "unthrottled"))
      isThrottled = event.change === "throttled";
  }
  return isThrottled || obstacles.size > 0 ? Number.POSITIVE_INFINITY : sinceUs + leftUs;
}

/** When the process has left in order. It must have responded before it was told to leave, and have had no obstacle since then. */
function leftAtUs(life: Life, events: readonly LifeEvent[]): number {
  const obstacles = new Set<string>();
  let [isLeaving, isHindered] = [false, false];
  for (const event of events) {
    const isEnd = isEndOf(life, event);
    if (isEnd || (event.change === "leaving" && event.node === life.replica && event.atUs >= life.invokedAtUs)) {
      isLeaving = true;
      isHindered ||= event.atUs < life.repliedUs;
    }
    trackObstacles(obstacles, life, event);
    isHindered ||= isLeaving && obstacles.size > 0;
    if (isEnd) return event.change === "left" && !isHindered ? event.atUs : Number.POSITIVE_INFINITY;
  }
  return Number.POSITIVE_INFINITY;
}

/** The rule as a scenario states it. */
export function formatRule(rule: SavedRule): string {
  return rule.kind === "after" ? `after ${formatUs(rule.us)}` : rule.kind;
}

/** A time in a sentence, in whole milliseconds. */
export const formatTime = (us: number): string => formatUs(Math.round(us / 1_000) * 1_000);

/** A sentence that says why an edit counted as saved at `atUs`, and how its process ended after that. */
export function explainSaved(edit: Edit, atUs: number, { saved, lives }: Circumstances): string {
  const replica = replicaOf(edit);
  const reason =
    saved.kind === "after"
      ? `${replica} had run for ${formatUs(saved.us)} since its response, without counting time in which it was throttled or stopped`
      : `${replica} ${saved.kind === "on-reply" ? "had responded" : "left in order"}`;
  const life = { replica, invokedAtUs: edit.invokedAtUs, repliedUs: atUs, isShared: () => false };
  const end = saved.kind === "at-close" ? undefined : lives.find((event) => isEndOf(life, event));
  const ended =
    end && `; its process ${end.change === "left" ? "left in order" : "was killed or crashed"} at ${formatTime(end.atUs)}`;
  return `It counted as saved at ${formatTime(atUs)} (saved: ${formatRule(saved)}), because ${reason}${ended ?? ""}.`;
}
