/** A run without faults in which requests are tried out: each is sent as soon as it is added to the draft. */

import type { Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { type Answer, describeAnswer, describeCall, isSuccess } from "../call.ts";
import { answerIn, type Outcome, Session } from "../session.ts";
import type { Settings } from "../settings.ts";
import { type Added, Draft, type Recipe, type Style } from "./draft.ts";

export interface Trial {
  readonly session: Session;
  readonly draft: Draft;
  outcomeOf(added: Added): Outcome;
  /** Sends a request on things of its own, and returns its answer if that is a success. */
  succeeds(recipe: Recipe, user: string | undefined, style?: Omit<Style, "word">): Answer | undefined;
  /** What came of the request that was sent last. */
  readonly last: { readonly added: Added; readonly outcome: Outcome | undefined } | undefined;
}

/** The words of the users come first. */
export const firstWord = 3;
const pauseUs = 20_000;
const waitsUs = [2_000_000, 61_000_000];

/** "POST /orders {productId: 1} got 400 {error: "sold out"}". */
export function failureOf({ call }: Added, outcome: Outcome): string {
  const request = describeCall(call).replace(/"?\{\{o\d+[^{}]*\}\}"?/g, "<id>");
  if (outcome === "unsent") return `${request} could not be sent, as a request that it builds on failed`;
  return `${request} got ${outcome === "silent" ? "no answer" : describeAnswer(outcome)}`;
}

/** Returns the run, and the trial as it was when the run ended. */
export function tryOut(
  reruns: Reruns,
  work: (trial: Trial) => void,
  trace = false,
): { readonly recording: Recording; readonly trial: Trial | undefined } {
  let trial: { -readonly [Field in keyof Trial]: Trial[Field] } | undefined;
  const recording = reruns.calm(
    (stage) => {
      const session = new Session(stage, reruns.settings as Settings);
      const outcomes = new Map<Added, Outcome>();
      const draft = new Draft(firstWord, (added) => {
        trial!.last = { added, outcome: undefined };
        let outcome = session.send(added);
        for (const waitUs of waitsUs) {
          if (answerIn(outcome)?.status !== 429) break;
          stage.wait(waitUs);
          outcome = session.send(added);
        }
        outcomes.set(added, outcome);
        stage.wait(answerIn(outcome)?.status === 202 ? stage.settleUs : pauseUs);
        trial!.last = { added, outcome };
      });
      const outcomeOf = (added: Added): Outcome => outcomes.get(added) ?? "unsent";
      const succeeds: Trial["succeeds"] = (recipe, user, style = {}) => {
        draft.beginAnew((one) => one.isFixed === true);
        const answer = answerIn(outcomeOf(draft.send(recipe, user, style)));
        return isSuccess(answer) ? answer : undefined;
      };
      trial = { session, draft, outcomeOf, succeeds, last: undefined };
      // With a gap in each sequence, the id of one kind of thing does not pass for that of another.
      session.step("skip-ids");
      work(trial);
      return [];
    },
    { seed: 1, trace },
  );
  return { recording, trial };
}
