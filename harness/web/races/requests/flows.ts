/** Records the app's flows, and finds the setup requests that each recorded request needs. */

import type { Command } from "../../../hosts/common/api-client/http.ts";
import { type Experiment, execute } from "../runner/runner.ts";
import { type RequestTemplate, users } from "./builder.ts";
import type { Exchange } from "./har.ts";
import type { UserRecordings } from "./recorded.ts";
import type { Trial, Trials } from "./trials.ts";

interface FlowOutput {
  readonly exchanges: readonly Exchange[];
  readonly grants?: Readonly<Record<string, string>>;
  readonly error?: string;
}

export interface Recorded {
  /** For each user: the exchanges of the login, and those of the login followed by the flow. */
  readonly logIns: UserRecordings;
  readonly byUser: UserRecordings;
  readonly notes: readonly string[];
}

/** Runs the login, if there is one, and then the named flow, once for each user. The further `accounts` only log in. */
export function* record(hasLogin: boolean, flow: string | undefined, accounts: readonly string[] = []): Experiment<Recorded> {
  const commands = new Map<string, Command>([["list-flows", { kind: "list-flows" }]]);
  for (const user of hasLogin ? [...users, ...accounts] : []) commands.set(`login-${user}`, { kind: "run-flow", user });
  for (const user of flow === undefined ? [] : users) commands.set(`flow-${user}`, { kind: "run-flow", user, flow: flow! });
  const actions = [...commands].map(([id, command]) => ({ id, command }));
  const { attempts, stop } = yield* execute({ actions, last: [] }, { isTrial: true, hasGaps: true });
  const outputOf = (id: string): FlowOutput | undefined => (attempts.get(id)?.output ?? undefined) as FlowOutput | undefined;
  const name = flow === undefined ? "the log-in" : `the flow ${flow}`;
  const first = outputOf(`${flow === undefined ? "login" : "flow"}-${users[0]}`);
  const notes: string[] = [];
  if (stop !== undefined) notes.push(`${name} ended the run: ${stop.sentence}`);
  else if (first === undefined) notes.push(`${name} did not end`);
  else if (first.error !== undefined) notes.push(`${name} threw: ${first.error}`);
  else if (flow !== undefined && first.exchanges.length === 0)
    notes.push(`${name} made no request with the \`fetch\` that it is given`);
  for (const account of accounts) {
    const error = outputOf(`login-${account}`)?.error;
    if (error !== undefined) notes.push(`the log-in of the account ${account} threw: ${error}`);
  }
  const exchangesOf = (id: string): readonly Exchange[] => outputOf(id)?.exchanges ?? [];
  return {
    logIns: new Map([...users, ...accounts].map((user) => [user, outputOf(`login-${user}`) ?? { exchanges: [] }])),
    byUser: new Map(
      users.map((user) => [user, { exchanges: [...exchangesOf(`login-${user}`), ...exchangesOf(`flow-${user}`)] }]),
    ),
    notes,
  };
}

/**
 * Finds a minimal set of earlier writes after which a recorded request succeeds. A request that was rejected in the recording, such as
 * cancelling a shipped order, may succeed after fewer writes. Returns the successful trial, or the first one if all fail.
 */
export function* findState(trials: Trials, template: RequestTemplate, failed: ReadonlySet<RequestTemplate>): Experiment<Trial> {
  const earlier = template.after.filter((one) => !failed.has(one));
  let first: Trial | undefined;
  for (let count = earlier.length; count >= 0; count--) {
    template.after = earlier.slice(0, count);
    const trial = yield* trials.attempt(template);
    if (trial.succeeded) return yield* trials.minimize(template, trial);
    first ??= trial;
  }
  return first!;
}
