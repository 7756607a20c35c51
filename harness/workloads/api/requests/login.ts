/** Finds in a schema how a user signs up and logs in, and how the token is sent. */

import { type Call, isRead, isSuccess, referenceTo } from "../call.ts";
import { answerIn } from "../session.ts";
import type { Added, Draft } from "./draft.ts";
import { offersOf } from "./offers.ts";
import type { Api, Endpoint } from "./openapi.ts";
import type { Trial } from "./trial.ts";
import { isPassword, wordOf } from "./values.ts";
import { type Knowledge, kindOfSlot, recipeOf, type Source, type Way, waysOf } from "./ways.ts";

/** Adds the requests by which the nth user signs up and logs in. */
export type LogIn = (draft: Draft, nth: number) => void;

const isLogin = ({ f }: Endpoint): boolean =>
  /^POST [^{]*\/(?:log[-_]?in|sign[-_]?in|sessions?|tokens?|auth|authenticate)(?:\/(?:email|local|password))?\/?$/i.test(f);
const isSignUp = ({ f }: Endpoint): boolean =>
  /^POST [^{]*\/(?:register|registrations?|sign[-_]?up|users?|accounts?|customers|members)(?:\/email)?\/?$/i.test(f);

/** Operations that would end the session of a user, or only begin another. */
export const isAboutSessions = ({ f }: Pick<Endpoint, "f">): boolean =>
  /\/(?:log[-_]?out|sign[-_]?out|refresh(?:[-_]?tokens?)?)\/?$/i.test(f);

export interface Login {
  readonly logIn: LogIn;
  readonly signUp: Way | undefined;
  /** The operation that logs in, if that is not the sign-up. */
  readonly f: string | undefined;
}

/** Undefined if the schema shows no way that gives a token or a cookie. Tries its requests with a user of its own. */
export function findLogin({ endpoints, keyHeaders }: Api, trial: Trial, knowledge: Knowledge): Login | undefined {
  const { draft } = trial;
  const user = "visitor";
  const worked = (ways: readonly Way[]): Added | undefined => {
    for (const way of ways) {
      const added = draft.send(way, user);
      if (isSuccess(answerIn(trial.outcomeOf(added)))) return added;
    }
    return undefined;
  };
  const tries = (endpoint: Endpoint): Way[] =>
    waysOf(endpoint, knowledge)
      .slice(0, 3)
      .map((way) => recipeOf(endpoint, way, knowledge));
  const withPassword = (endpoint: Endpoint): number => (endpoint.slots.some(isPassword) ? 0 : 1);
  const signedUp = worked(
    endpoints
      .filter(isSignUp)
      .sort((a, b) => withPassword(a) - withPassword(b))
      .slice(0, 2)
      .flatMap(tries),
  );
  const signUp = signedUp?.recipe as Way | undefined;
  draft.current = signedUp === undefined ? [] : [signedUp];
  const asSignedUp = (endpoint: Endpoint, nameAs?: string): Way[] => {
    const way = endpoint.slots.map((slot): Source => {
      const wanted = kindOfSlot(endpoint, slot).field;
      const isName = /^(?:username|login|identifier|user|name)$/.test(wanted);
      const sent = signedUp?.things.find(({ field }) => field === (isName ? (nameAs ?? wanted) : wanted));
      if (sent === undefined) return { from: slot.isRequired || isPassword(slot) ? "usual" : "nowhere" };
      return {
        from: "request",
        recipe: signUp!,
        noun: sent.noun,
        field: sent.field,
        aliases: [],
        isForeign: false,
        type: "string",
      };
    });
    return signUp === undefined ? [] : [recipeOf(endpoint, way, knowledge)];
  };
  const asExample = (endpoint: Endpoint): Way =>
    recipeOf(
      endpoint,
      endpoint.slots.map(() => ({ from: "usual" })),
      knowledge,
    );
  const logins = endpoints.filter(isLogin).slice(0, 2);
  const loggedIn = worked(
    logins.flatMap((one) => [...asSignedUp(one), ...asSignedUp(one, "email"), ...tries(one).slice(0, 1), asExample(one)]),
  );
  const granting = [loggedIn, signedUp].find(
    (added) => added !== undefined && (tokenOf(added) !== undefined || answerIn(trial.outcomeOf(added))!.cookies !== undefined),
  );
  if (granting === undefined) return undefined;

  function tokenOf(added: Added): string | undefined {
    const offers = offersOf(added.call.f, answerIn(trial.outcomeOf(added))!).filter(
      ({ value, place }) => typeof value === "string" && !/refresh|csrf|xsrf|type/i.test(place),
    );
    return (
      offers.find(({ place }) => /token|jwt|api_?key|:authorization/i.test(place.split(".").at(-1)!)) ??
      offers.find(({ place }) => /session(?:_?id)?$/i.test(place))
    )?.place;
  }
  const place = tokenOf(granting);
  const styles = (id: string): Readonly<Record<string, string>>[] => {
    const token = referenceTo(id, place!);
    return [
      ...keyHeaders.map((name) => ({ [name]: token })),
      ...["Bearer ", "Token ", ""].map((scheme) => ({ authorization: scheme + token })),
    ];
  };
  const isRefused = (call: Call): boolean => {
    const added = draft.add(granting.recipe, undefined, { call, things: [] });
    return [401, 403].includes(answerIn(trial.outcomeOf(added))?.status ?? 0);
  };
  const guarded = endpoints
    .filter((one) => !one.f.includes("{") && !isAboutSessions(one) && !isLogin(one) && !one.f.startsWith("DELETE "))
    .sort((a, b) => Number(isRead(b)) - Number(isRead(a)))
    .slice(0, 12)
    .map((one) => draft.make(asExample(one), undefined, { word: 0 }).call);
  const probes = place === undefined ? [] : guarded.filter(isRefused).slice(0, 3);
  const opens = (headers: object): boolean =>
    probes.some((call) => !isRefused({ ...call, headers: { ...call.headers, ...headers } }));
  const grants = place === undefined ? {} : styles("o0")[Math.max(0, styles(granting.id).findIndex(opens))]!;

  const logIn: LogIn = (own, nth) => {
    for (const step of [signedUp, granting === loggedIn ? loggedIn : undefined]) {
      if (step === undefined) continue;
      const { call, things } = own.make(step.recipe, wordOf(nth), { word: nth });
      const more = { ...(step === granting && { grants }), ...(step === loggedIn && ({ renews: true } as const)) };
      own.add(step.recipe, wordOf(nth), { call: { ...call, ...more }, things });
    }
  };
  if (signUp !== undefined) signUp.offers = offersOf(signUp.f, answerIn(trial.outcomeOf(signedUp!))!, signUp.endpoint.title);
  return { logIn, signUp, f: loggedIn?.call.f };
}
