/** Sends the requests of an upgrade test one at a time. The rollout takes its next step only when those of a stage have been sent. */

import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { PlannedOperation, Script } from "../../../check/checkers/reruns.ts";
import { describeCall, isRead } from "../call.ts";
import { sendFinal } from "../runner/final-requests.ts";
import { plannedRequestOf } from "../runner/sequence.ts";
import { Session } from "../runner/session.ts";
import type { Settings } from "../settings.ts";
import type { StagedCall } from "./plan.ts";

export interface Replay {
  /** Only these requests are sent, each to the server that got it before. */
  readonly like?: ReadonlyMap<string, RecordedOperation>;
  /** Above 0: the clocks are set ahead and the pauses differ, so that whatever depends on time differs too. */
  readonly variation?: number;
  /** The app gets the time to settle before this request. */
  readonly settlesBefore?: string;
}

/** A day, an hour, a minute and a second. */
const clockStepUs = 90_061_001_000;
const pauseUs = 10_000;

export function upgradeScript(settings: Settings, operations: readonly PlannedOperation[], replay: Replay = {}): Script {
  const { like, variation = 0, settlesBefore } = replay;
  return (run) => {
    const session = new Session(run, settings);
    let isOver = false;
    const finishRollouts = (): void => {
      if (isOver) return;
      isOver = true;
      run.awaitHeal();
      run.pause(run.settleUs);
    };
    run.awaitStage!(0);
    run.awaitServers("all");
    if (variation > 0) run.jumpClocks(variation * clockStepUs);
    for (const operation of operations) {
      const { stage = 0, last } = operation.op as StagedCall;
      const host = like?.get(operation.id)?.input["host"] as string | undefined;
      if (like !== undefined && host === undefined) continue;
      if (last) finishRollouts();
      else if (!isOver && !run.awaitStage!(stage)) continue;
      if (operation.id === settlesBefore) run.pause(run.settleUs);
      if (stage % 2 === 0) run.wait(variation > 1 ? pauseUs * 10 * variation : pauseUs);
      if (host !== undefined && !run.awaitServers("one").includes(host)) run.awaitServers("all");
      const request = { ...plannedRequestOf(operation), ...(host !== undefined && { host }) };
      if (!last) session.send(request);
      else if (sendFinal(session, request, false) === "silent" && isRead(request.call))
        return [{ client: operation.client, asking: describeCall(request.call), sinceUs: 0 }];
    }
    if (like === undefined) finishRollouts();
    return [];
  };
}
