/** Replays the requests that the app file's `login` made for each account. */

import { isSuccess } from "../../call.ts";
import { type LogIn, type RequestTemplate, users } from "../builder.ts";
import { templatesOf, type UserRecordings } from "../recorded.ts";

/** The template of each recorded request, or undefined for one that failed. */
type Steps = readonly (RequestTemplate | undefined)[];

/** The steps of the first account in `logIns`. The others send the same steps with their own values. */
export function loginStepsOf(logIns: UserRecordings): Steps {
  const [first] = logIns.values();
  return templatesOf(logIns).map((template, i) => (isSuccess(first!.exchanges[i]!.response) ? template : undefined));
}

/** A recorded request may name another user by a literal, so the second user always logs in too. */
export function recordedLogIn(steps: Steps, logIns: UserRecordings): LogIn {
  // A step may succeed only for the first user, such as creating an account that all of them share.
  const shared = steps.slice(0, -1).filter((_, i) => (logIns.get(users[1])?.exchanges[i]?.response.status ?? 0) >= 400);
  for (const step of steps) if (step !== undefined) step.after = step.after.filter((one) => !shared.includes(one));
  return (builder, nth) => {
    const user = users[nth]!;
    if (shared.some((step) => step !== undefined)) builder.logIn(users[0]);
    for (const step of steps)
      if (step !== undefined && (nth === 0 || !shared.includes(step)))
        builder.add(step, user, builder.make(step, user, { word: nth }));
    if (steps.length === 0) builder.grants.set(user, logIns.get(user)?.grants ?? {});
    builder.logIn(users[1]);
  };
}

/** Extends a log-in to all accounts in `logIns`. A further account, or a user who calls other operations than the first, has its own steps. */
export function withAllAccounts(common: LogIn, logIns: UserRecordings): LogIn {
  const accounts = [...logIns.keys()].filter((name) => name !== undefined);
  const steps = accounts.map((name) => loginStepsOf(new Map([[name, logIns.get(name)!]])).filter((step) => step !== undefined));
  for (const step of steps.flat()) step.after = [];
  const operationsOf = (nth: number): string => String(steps[nth]!.map(({ f }) => f));
  const logIn: LogIn = (builder, nth) => {
    if (nth < users.length && operationsOf(nth) === operationsOf(0)) return common(builder, nth);
    const name = accounts[nth]!;
    // The recording was made after the first user's log-in, which may have created this account.
    builder.logIn(users[0]);
    for (const step of steps[nth]!) builder.add(step, name, builder.make(step, name, { word: nth }));
    if (steps[nth]!.length === 0) builder.grants.set(name, logIns.get(name)!.grants ?? {});
  };
  return Object.assign(logIn, { accounts });
}
