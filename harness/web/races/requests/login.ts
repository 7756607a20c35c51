/** Finds in a schema how a user signs up and logs in, and how the token is sent. */

import { isLogin } from "../../../hosts/common/api-client/harm.ts";
import { type Call, isRead, referenceTo } from "../call.ts";
import type { Experiment } from "../runner/runner.ts";
import { authorizationSchemes, type Token, tokenCandidatesOf } from "./accounts/tokens.ts";
import { type Bindings, bindingChoicesOf, type Knowledge, kindOfSlot, type Source, templateOf } from "./bindings.ts";
import { type LogIn, SequenceBuilder } from "./builder.ts";
import type { Api, Endpoint } from "./openapi.ts";
import type { Trial, Trials } from "./trials.ts";
import { isPassword, wordOf } from "./values.ts";

type Named = Pick<Endpoint, "f">;

const isSignUp = ({ f }: Named): boolean =>
  /^POST [^{]*[/.](?:register|registrations?|sign[-_]?up|users?|accounts?|customers|members)(?:\/email)?\/?$/i.test(f);

/** Operations that end or replace the session of their user. */
export const isAboutSessions = ({ f }: Named): boolean => /\/(?:log[-_]?out|sign[-_]?out|refresh(?:[-_]?tokens?)?)\/?$/i.test(f);

export interface Login {
  readonly logIn: LogIn;
  /** The successful trials of the sign-up and of the log-in, as far as the app has them. */
  readonly steps: readonly Trial[];
}

/** The user of the trials, who has no log-in of their own. */
const visitor = "visitor";

function* firstSuccess(trials: Trials, bindingChoices: readonly Bindings[]): Experiment<Trial | undefined> {
  for (const bindings of bindingChoices) {
    const builder = new SequenceBuilder();
    builder.send(bindings, visitor);
    const trial = yield* trials.send(builder);
    if (trial.succeeded) return trial;
  }
  return undefined;
}

/** Only named tokens, since the document may have no protected operation on which to test another. */
function tokensOf({ keyHeaders }: Api, { response }: Trial): Token[] {
  const carriers = [...keyHeaders.map((header) => ({ header, prefix: "" })), ...authorizationSchemes];
  return tokenCandidatesOf(response!, carriers).filter(({ isNamed }) => isNamed);
}

/** The log-in with the values that the sign-up sent. `nameAs`: the field of the sign-up that serves as the user's name. */
function asSignedUp(endpoint: Endpoint, { added }: Trial, nameAs?: string): Source[] {
  return endpoint.slots.map((slot): Source => {
    const wanted = kindOfSlot(endpoint, slot).field;
    const isName = /^(?:username|login|identifier|user|name)$/.test(wanted);
    const sent = added.resources.find(({ field }) => field === (isName ? (nameAs ?? wanted) : wanted));
    if (sent === undefined) return { from: slot.isRequired || isPassword(slot) ? "usual" : "nowhere" };
    return {
      from: "request",
      template: added.template,
      noun: sent.noun,
      field: sent.field,
      aliases: [],
      isForeign: false,
      type: "string",
    };
  });
}

/** Undefined if the schema has no operation that returns a token or a cookie. */
export function* findLogin(api: Api, trials: Trials, knowledge: Knowledge): Experiment<Login | undefined> {
  const { endpoints } = api;
  const likeliest = (endpoint: Endpoint, count: number): Bindings[] =>
    bindingChoicesOf(endpoint, knowledge)
      .slice(0, count)
      .map((bindings) => templateOf(endpoint, bindings, knowledge));
  const withoutPassword = (endpoint: Endpoint): number => (endpoint.slots.some(isPassword) ? 0 : 1);
  const signUps = endpoints.filter(isSignUp).sort((a, b) => withoutPassword(a) - withoutPassword(b));
  const signedUp = yield* firstSuccess(
    trials,
    signUps.slice(0, 2).flatMap((one) => likeliest(one, 3)),
  );
  const loginCandidates = (endpoint: Endpoint): Bindings[] => [
    ...(signedUp === undefined
      ? []
      : [undefined, "email"].map((nameAs) => templateOf(endpoint, asSignedUp(endpoint, signedUp, nameAs), knowledge))),
    ...likeliest(endpoint, 1),
    asExample(endpoint, knowledge),
  ];
  const loggedIn = yield* firstSuccess(trials, endpoints.filter(isLogin).slice(0, 2).flatMap(loginCandidates));
  const granting = [loggedIn, signedUp].find(
    (trial) => trial !== undefined && (tokensOf(api, trial).length > 0 || trial.response!.cookies !== undefined),
  );
  if (granting === undefined) return undefined;
  const grants = yield* findGrants(api, trials, knowledge, granting);
  const steps = [signedUp, granting === loggedIn ? loggedIn : undefined].filter((trial) => trial !== undefined);
  const logIn: LogIn = (builder, nth) => {
    for (const step of steps) {
      const { template } = step.added;
      const { call, resources } = builder.make(template, wordOf(nth), { word: nth });
      const more = { ...(step === granting && { grants }), ...(step === loggedIn && ({ renews: true } as const)) };
      builder.add(template, wordOf(nth), { call: { ...call, ...more }, resources });
    }
  };
  return { logIn, steps };
}

const asExample = (endpoint: Endpoint, knowledge: Knowledge): Bindings =>
  templateOf(
    endpoint,
    endpoint.slots.map(() => ({ from: "usual" })),
    knowledge,
  );

/** The headers that carry the token: the first of the usual forms with which a protected operation no longer refuses. */
function* findGrants(
  api: Api,
  trials: Trials,
  knowledge: Knowledge,
  granting: Trial,
): Experiment<Readonly<Record<string, string>>> {
  const tokens = tokensOf(api, granting);
  if (tokens.length === 0) return {};
  const forms = (id: string): Readonly<Record<string, string>>[] =>
    tokens.map(({ header, prefix, place }) => ({ [header]: prefix + referenceTo(id, place) }));
  function* isRefused(call: Call, form?: number): Experiment<boolean> {
    const builder = new SequenceBuilder();
    const { id, template } = builder.send(granting.added.template, visitor);
    builder.add(template, undefined, {
      call: { ...call, headers: { ...call.headers, ...(form !== undefined && forms(id)[form]) } },
      resources: [],
    });
    const status = (yield* trials.send(builder)).response?.status;
    return status === 401 || status === 403;
  }
  const candidates = api.endpoints
    .filter((one) => !one.f.includes("{") && !isAboutSessions(one) && !isLogin(one) && !one.f.startsWith("DELETE "))
    .sort((a, b) => Number(isRead(b)) - Number(isRead(a)))
    .slice(0, 12);
  let protectedCount = 0;
  for (const endpoint of candidates) {
    const { call } = new SequenceBuilder().make(asExample(endpoint, knowledge), undefined, { word: 0 });
    if (!(yield* isRefused(call))) continue;
    for (const [form, headers] of forms("o0").entries()) if (!(yield* isRefused(call, form))) return headers;
    if (++protectedCount === 3) break;
  }
  return forms("o0")[0]!;
}
