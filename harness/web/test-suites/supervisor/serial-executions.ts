/** Keeps the serial executions of one state. A request and its copy have two orderings, which differ only in the ids of the requests. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Execution, ExecutionOptions, RequestSequence } from "../../races/runner/sequence.ts";
import type { PlannedRequest } from "../../races/runner/session.ts";

export class SerialExecutions {
  /** Those in which no request went on after its response, so that not waiting for it would change nothing. */
  readonly withoutLateWork = new WeakSet<Execution>();
  private readonly known = new Map<string, Execution>();

  /** An earlier execution of the same requests with the ids of this sequence, or else the result of `execute`. */
  async get({ actions }: RequestSequence, options: ExecutionOptions, execute: () => Promise<Execution>): Promise<Execution> {
    // A confirmation is compared with new serial executions, so that chance cannot cause both the suspicion and its proof.
    if (options.bootSeed !== undefined) this.known.clear();
    const requests = actions.filter((action) => "call" in action);
    if (requests.length < actions.length || options.bootSeed !== undefined) return execute();
    const calls = requests.map(({ call }) => ({ ...call, group: undefined }));
    const { variation = 0, pace, isTrial, random, needsFirst } = options;
    // Inside a test process, a long wait is the same as the usual one. The state before a single request is always known.
    const readsBefore = requests.length > 1 && options.readsBeforeLastAction === true;
    const own = { variation, isTrial, random, readsBefore, isHurried: pace === "no-wait", isCutShort: false };
    const keyOf = (other: Partial<typeof own> = {}): string => JSON.stringify([calls, { ...own, ...other }]);
    const usual = this.known.get(keyOf({ isHurried: false }));
    const whole = usual !== undefined && this.withoutLateWork.has(usual) ? usual : this.known.get(keyOf());
    const known = whole ?? (needsFirst && this.known.get(keyOf({ isCutShort: true })));
    if (known !== undefined) return withIdsOf(requests, known);
    // The clock cannot be set ahead. Only a thorough check pays for the next second, in which a time in whole seconds differs.
    const plainMs = this.known.get(keyOf({ variation: 0 }))?.state?.clockMs ?? Date.now();
    if (variation > 1) await sleep(Math.max(0, 1_000 * (Math.floor(plainMs / 1_000) + 1) + 1 - Date.now()));
    const execution = await execute();
    const isCutShort = needsFirst === true && execution.state === undefined;
    if (execution.stop === undefined) this.known.set(keyOf({ isCutShort }), execution);
    return execution;
  }
}

function withIdsOf(requests: readonly PlannedRequest[], execution: Execution): Execution {
  const attempts = [...execution.attempts.values()].map((one, i) => ({ ...one, id: requests[i]!.id, input: requests[i]!.call }));
  return {
    ...execution,
    attempts: new Map(attempts.map((one) => [one.id, one])),
    activities: new Map([...execution.activities.values()].map((activity, i) => [requests[i]!.id, activity])),
  };
}
