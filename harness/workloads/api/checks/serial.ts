/** Has the app take the requests of a run one at a time, without faults. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import { type Answer, isRead } from "../call.ts";
import { sendLast, settle } from "../script.ts";
import { answerIn, type Sending, Session } from "../session.ts";
import { type Settings, staleForUs } from "../settings.ts";
import { type Asked, answerOf, attemptsIn, isAsked, type Step } from "./observed.ts";

/**
 * How long the app is left alone after each request. "usual": a moment, and after a 202 the time to settle. "hasty": not at all. "patient":
 * the time to settle, and at the end as long as a cache may be stale.
 */
export type Pace = "usual" | "hasty" | "patient";

export interface Manner {
  readonly pace: Pace;
  /** Above 0: the run has another seed, other clocks and other starts of sequences, and makes each last read twice. */
  readonly variation?: number;
  /** `Math.random` mostly gives values at this end of its range, so that what the app does once in a hundred times shows at once. */
  readonly leaning?: "low" | "high";
}

export interface Serial {
  /** By the request's id in the plan. One that could not be sent is missing, and one without an answer is undefined. */
  readonly answers: ReadonlyMap<string, Answer | undefined>;
  /** In a variation: what each last read got the first time. */
  readonly firstReads: ReadonlyMap<string, Answer | undefined>;
  /** Why the run ended early. */
  readonly stop?: string;
}

const pauseUs = 100_000;
/** A request that the run got through is sent again after this time if the app turns it away, as a rate limiter may. */
const retryUs = 2_000_000;
const clockShiftUs = 187_013_000;

export function runSerially(
  reruns: Reruns,
  order: readonly Step[],
  last: readonly Asked[],
  { pace, variation = 0, leaning }: Manner,
): Serial {
  const settings = reruns.settings as Settings;
  const sendingOf = ({ id, call, operation, fate }: Asked): Sending => ({
    id,
    call,
    host: String(operation.input["host"]),
    isUnheard: fate === "lost",
  });
  const steps = order.map((step) => (isAsked(step) ? { ...sendingOf(step), insists: step.fate === "answered" } : step.node));
  const reads = last.map(sendingOf);
  return reruns.keep(JSON.stringify([pace, variation, leaning, steps, reads]), () => {
    const recording = reruns.calm(
      (stage) => {
        const session = new Session(stage, settings);
        if (variation > 0) {
          session.step("skip-ids");
          stage.jumpClocks(variation * clockShiftUs);
        }
        if (leaning !== undefined) session.step("lean", { toward: leaning });
        for (const step of steps) {
          if (typeof step === "string") {
            // At any pace the app gets the time to finish, or work that it acknowledges and only then stores would be lost here too.
            stage.wait(stage.settleUs);
            stage.restart(step);
            stage.wait(stage.settleUs);
            continue;
          }
          let status = answerIn(session.send(step))?.status;
          if (step.insists && (status === 429 || status === 503)) {
            stage.wait(retryUs);
            status = answerIn(session.send(step))?.status;
          }
          if (pace !== "hasty") stage.wait(pace === "patient" || status === 202 ? stage.settleUs : pauseUs + variation * 7_000);
        }
        settle(stage, pace === "patient" ? staleForUs(settings) : Math.min(variation, 1) * 1_100_000);
        for (const read of reads) {
          if (variation > 0 && isRead(read.call)) sendLast(session, { ...read, id: `first-${read.id}` });
          sendLast(session, read);
        }
        return [];
      },
      { seed: 1 + variation },
    );
    const all = [...attemptsIn(recording)].map(([id, operation]) => [id, answerOf(operation)] as const);
    return {
      answers: new Map(all.filter(([id]) => !id.startsWith("first-"))),
      firstReads: new Map(all.flatMap(([id, answer]) => (id.startsWith("first-") ? [[id.slice("first-".length), answer]] : []))),
      ...(recording.stop && { stop: recording.stop.sentence }),
    };
  });
}
