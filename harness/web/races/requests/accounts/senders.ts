/** Finds which accounts may send a request, in an app whose accounts have different rights. */

import type { Experiment } from "../../runner/runner.ts";
import { activityOf, hasEffect, type Trial, type Trials } from "../trials.ts";

/** Sets `senders` on the template of a successful trial, and returns the trial of the first sender. */
export function* findSenders(trials: Trials, trial: Trial): Experiment<Trial> {
  const { template, user } = trial.added;
  const accounts = trials.logIn?.accounts;
  if (accounts === undefined || user === undefined) return trial;
  if (template.base !== undefined && template.base.senders?.includes(user) !== false && template.senders === undefined) {
    template.senders = template.base.senders;
    return trial;
  }
  template.senders = undefined;
  const successes: Trial[] = [];
  for (const account of accounts) {
    const own = account === user ? trial : yield* trials.attemptAs(account, template);
    if (own.succeeded) successes.push(own);
  }
  // An app may refuse an account with a redirect, or with an update that matches no row.
  const effective = successes.filter((one) => hasEffect(activityOf(one)));
  const allowed = effective.length > 0 ? effective : successes;
  if (allowed.length < accounts.length) template.senders = allowed.map(({ added }) => added.user!);
  return allowed[0]!;
}
