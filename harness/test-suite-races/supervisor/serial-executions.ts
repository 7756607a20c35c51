/** Keeps the serial executions of one state. A request and its copy have two orderings, which differ only in the ids of the requests. */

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
    // Inside a test process, a long wait is the same as the usual one.
    const keyOf = (isHurried: boolean): string => JSON.stringify([calls, isHurried, { ...options, pace: undefined }]);
    const [key, usual] = [keyOf(options.pace === "no-wait"), this.known.get(keyOf(false))];
    const known = usual !== undefined && this.withoutLateWork.has(usual) ? usual : this.known.get(key);
    if (known !== undefined) return withIdsOf(requests, known);
    const execution = await execute();
    if (execution.stop === undefined) this.known.set(key, execution);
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
