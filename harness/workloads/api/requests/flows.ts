/** Records the app's flows, and finds the states in which each recorded request succeeds. */

import type { Command } from "../http.ts";
import { type Experiment, execute } from "../lab/lab.ts";
import { type Recipe, users } from "./draft.ts";
import type { Exchange } from "./har.ts";
import type { Takes } from "./recorded.ts";
import type { Trial, Trials } from "./trials.ts";

interface Take {
  readonly exchanges: readonly Exchange[];
  readonly grants?: Readonly<Record<string, string>>;
  readonly error?: string;
}

export interface Recorded {
  /** The exchanges of the log-in, and those of the log-in followed by the flow. */
  readonly logIns: Takes;
  readonly takes: Takes;
  readonly notes: readonly string[];
}

/** Runs the log-in if there is one, and then the flow if one is named, as each user. */
export function* record(hasLogin: boolean, flow: string | undefined): Experiment<Recorded> {
  const commands = new Map<string, Command>([["list-flows", { kind: "list-flows" }]]);
  for (const user of hasLogin ? users : []) commands.set(`login-${user}`, { kind: "run-flow", user });
  for (const user of flow === undefined ? [] : users) commands.set(`flow-${user}`, { kind: "run-flow", user, flow: flow! });
  const moves = [...commands].map(([id, command]) => ({ id, command }));
  const { attempts, stop } = yield* execute({ moves, last: [] }, { isTrial: true, hasGaps: true });
  const takeOf = (id: string): Take | undefined => (attempts.get(id)?.output ?? undefined) as Take | undefined;
  const name = flow === undefined ? "the log-in" : `the flow ${flow}`;
  const first = takeOf(`${flow === undefined ? "login" : "flow"}-${users[0]}`);
  const notes: string[] = [];
  if (stop !== undefined) notes.push(`${name} ended the run: ${stop.sentence}`);
  else if (first === undefined) notes.push(`${name} did not end`);
  else if (first.error !== undefined) notes.push(`${name} threw: ${first.error}`);
  else if (flow !== undefined && first.exchanges.length === 0)
    notes.push(`${name} made no request with the \`fetch\` that it is given`);
  const exchangesOf = (id: string): readonly Exchange[] => takeOf(id)?.exchanges ?? [];
  return {
    logIns: new Map(users.map((user) => [user, takeOf(`login-${user}`) ?? { exchanges: [] }])),
    takes: new Map(users.map((user) => [user, { exchanges: [...exchangesOf(`login-${user}`), ...exchangesOf(`flow-${user}`)] }])),
    notes,
  };
}

/**
 * Finds the fewest of the earlier writes after which a recorded request succeeds. One that the app refused in the recording, as it refuses
 * to cancel an order that has been shipped, may succeed after fewer. Returns the successful trial, or else the first.
 */
export function* findState(trials: Trials, recipe: Recipe, failed: ReadonlySet<Recipe>): Experiment<Trial> {
  const earlier = recipe.after.filter((one) => !failed.has(one));
  let first: Trial | undefined;
  for (let count = earlier.length; count >= 0; count--) {
    recipe.after = earlier.slice(0, count);
    const trial = yield* trials.attempt(recipe);
    if (trial.succeeded) return yield* trials.minimize(recipe, trial);
    first ??= trial;
  }
  return first!;
}
