/** Finds out once, before any plan is drawn, which requests an app takes: from its schema, its flows, and a browser's recording. */

import { parse } from "yaml";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { type Answer, describeAnswer, describeCall, isRead, isSuccess } from "../call.ts";
import { answerIn, Session } from "../session.ts";
import { isListed, type Settings } from "../settings.ts";
import type { Draft, Recipe } from "./draft.ts";
import { explore, knowledgeOf, type Users } from "./explore.ts";
import type { Exchange } from "./har.ts";
import { findLogin, isAboutSessions, type LogIn, type Login } from "./login.ts";
import { type Measured, measure } from "./measure.ts";
import { type Api, readOpenApi, whyNoOpenApi } from "./openapi.ts";
import { recipesOf, type Takes } from "./recorded.ts";
import { tryOut } from "./trial.ts";
import { wordOf } from "./values.ts";

export interface Survey {
  readonly measured: readonly Measured[];
  /** Requests that only ever met with a 5xx or a crash. */
  readonly broken: readonly Recipe[];
  /** Whether requests have users. */
  readonly hasUsers: boolean;
  /** Whether the first role has several nodes. */
  readonly hasServers: boolean;
  /** Adds the requests by which the first so many users log in. */
  logIn(draft: Draft, users: number): void;
  /** What cannot be tested, and why. */
  readonly notes: readonly string[];
}

export const mostUsers = 3;
/** Reads whose answers are about the server, and not about its data. */
const aboutTheServer =
  /^GET (?:\/[^/{]+){0,2}\/(?:_?health\w*|ready\w*|live\w*|metrics|ping|docs?(?:-json)?|openapi(?:\.\w+)?|swagger[\w.-]*)(?:\/\w+)?$/;

/** The scenario's OpenAPI document. A text says why there is none to be had. */
export function apiOf(reruns: Reruns): Api | string | undefined {
  const settings = reruns.settings as Settings;
  const { openapi, base } = settings;
  if (openapi === undefined) return undefined;
  return reruns.keep("api", () => {
    if (!openapi.startsWith("/")) return readOpenApi(reruns.document(openapi), base);
    let answer: Answer | undefined;
    const { stop } = reruns.calm(
      (stage) => {
        answer = answerIn(new Session(stage, settings).send({ id: "o1", call: { f: `GET ${openapi}`, url: openapi } }));
        return [];
      },
      { seed: 1 },
    );
    if (!isSuccess(answer))
      return `GET ${openapi}, which \`openapi\` names, got ${answer === undefined ? `no answer${stop ? `: ${stop.sentence}` : ""}` : describeAnswer(answer)}`;
    const data =
      typeof answer!.body === "string" && /^(?:openapi|swagger):/m.test(answer!.body) ? yamlOf(answer!.body) : answer!.body;
    const why = whyNoOpenApi(data);
    return why === undefined ? readOpenApi(data, base) : `GET ${openapi}: ${why}`;
  });
}

function yamlOf(text: string): unknown {
  try {
    return JSON.parse(JSON.stringify(parse(text, { merge: true, uniqueKeys: false, logLevel: "error" })));
  } catch {
    return undefined;
  }
}

export function surveyOf(reruns: Reruns): Survey {
  return reruns.keep("survey", () => survey(reruns));
}

function survey(reruns: Reruns): Survey {
  const settings = reruns.settings as Settings;
  const notes: string[] = [];
  const isWanted = ({ f }: { readonly f: string }): boolean =>
    !isListed(settings.skip, f) && !aboutTheServer.test(f) && !isAboutSessions({ f });
  // The notes on reads come last, as the first note is given as the reason why nothing can be tested.
  const onReads = new Set<string>();
  const rankOf = (note: string): number => Number(onReads.has(note));
  const never = (f: string, why: string): void => {
    notes.push(`${f} was never answered with success: ${why}`);
    if (isRead({ f })) onReads.add(notes.at(-1)!);
  };
  const read = apiOf(reruns);
  if (typeof read === "string") notes.push(read);
  const api = typeof read === "object" ? { ...read, endpoints: read.endpoints.filter(isWanted) } : undefined;
  const knowledge = knowledgeOf(api?.endpoints ?? []);

  let own = { flows: [] as readonly string[], hasLogin: false };
  let login: Login | undefined;
  let logins: Takes = new Map();
  let hasServers = false;
  tryOut(reruns, (trial) => {
    hasServers = trial.session.stage.awaitServers("all").length > 1;
    own = (trial.session.step("list-flows") as typeof own | undefined) ?? own;
    if (own.hasLogin) logins = takesOf(trial.session, undefined, notes);
    else if (api !== undefined) login = findLogin(api, trial, knowledge);
  });
  const loginSteps = recipesOf(logins);
  const recordedLogIn: LogIn = (draft, nth) => {
    const steps = loginSteps.filter((step) => step !== undefined);
    for (const step of steps) draft.send(step, wordOf(nth));
    if (steps.length === 0) draft.grants.set(wordOf(nth), logins.get(wordOf(nth))?.grants ?? {});
  };
  const hasUsers = own.hasLogin || own.flows.length > 0 || login !== undefined;
  const logIn: Survey["logIn"] = (draft, count) => {
    for (let nth = 0; nth < count && hasUsers; nth++) (login?.logIn ?? recordedLogIn)(draft, nth);
    draft.keepAll();
  };
  const users: Users = { user: hasUsers ? wordOf(0) : undefined, logIn: ({ draft }) => logIn(draft, 2) };

  const recipes: Recipe[] = [];
  const addRecorded = (takes: Takes, known: typeof loginSteps): void => {
    const made = recipesOf(takes, known, isWanted).slice(known.length);
    const [first] = takes.values();
    for (const [i, recipe] of made.entries()) {
      const { request, answer } = first!.exchanges[known.length + i]!;
      if (recipe !== undefined) recipes.push(recipe);
      if (!isSuccess(answer) && isWanted(request) && !made.some((one) => one?.f === request.f))
        never(request.f, `${describeCall(request)} got ${describeAnswer(answer)}`);
    }
  };
  for (const flow of own.flows) {
    const { recording } = tryOut(reruns, ({ session }) => {
      const before = own.hasLogin ? takesOf(session, undefined, []) : undefined;
      const takes = [...takesOf(session, flow, notes)].map(
        ([user, { exchanges }]) => [user, { exchanges: [...(before?.get(user)?.exchanges ?? []), ...exchanges] }] as const,
      );
      addRecorded(new Map(takes), loginSteps);
    });
    if (recording.stop !== undefined) notes.push(`the flow ${flow} ended the run: ${recording.stop.sentence}`);
  }
  if (settings.har !== undefined)
    addRecorded(new Map([[undefined, { exchanges: reruns.document(settings.har) as readonly Exchange[] }]]), []);

  let broken: readonly Recipe[] = [];
  if (api !== undefined) {
    const endpoints = api.endpoints.filter((one) => one.f !== login?.f);
    for (const { f, body } of endpoints)
      if (typeof body === "object") never(f, `its body is ${body.unsupported}, which is not drawn`);
    const sendable = endpoints.filter(({ body }) => typeof body !== "object");
    const explored = explore(reruns, sendable, knowledge, users, login?.signUp === undefined ? [] : [login.signUp]);
    recipes.push(...explored.found);
    broken = explored.broken;
    for (const [f, why] of explored.failures) if (!recipes.some((recipe) => recipe.f === f)) never(f, why);
  }
  if (settings.openapi === undefined && settings.har === undefined && own.flows.length === 0)
    notes.push("the workload api has no requests to send; give it `openapi` or `har`, or write `flows` in the app's file");
  const measured = measure(reruns, recipes, users, knowledge.amounts);
  for (const { recipe, failure } of measured) {
    const isOnly = measured.every((other) => other.recipe.f !== recipe.f || other.failure !== undefined);
    if (failure !== undefined && isOnly) never(recipe.f, failure);
  }
  if (measured.length > 0 && !recipes.some(isRead))
    notes.push("no read shows the app's state, so only the answers to writes are judged");
  const sent = [...recipes, ...(typeof read === "object" ? read.endpoints : [])];
  for (const pattern of settings.exempt ?? [])
    if (!sent.some(({ f }) => isListed([pattern], f))) notes.push(`"${pattern}" under \`exempt\` names no operation`);
  return { measured, broken, hasUsers, hasServers, logIn, notes: [...new Set(notes)].sort((a, b) => rankOf(a) - rankOf(b)) };
}

/** Runs a flow, or without one the log-in, as each user. */
function takesOf(session: Session, flow: string | undefined, notes: string[]): Takes {
  const takes = Array.from({ length: mostUsers }, (_, nth) => {
    const user = wordOf(nth);
    const take = session.step("run-flow", { user, ...(flow !== undefined && { flow }) }) as
      | { readonly exchanges: readonly Exchange[]; readonly grants: Readonly<Record<string, string>>; readonly error?: string }
      | undefined;
    const name = flow === undefined ? "the log-in" : `the flow ${flow}`;
    if (nth === 0 && take === undefined) notes.push(`${name} did not end`);
    else if (nth === 0 && take?.error !== undefined) notes.push(`${name} threw: ${take.error}`);
    else if (nth === 0 && flow !== undefined && take?.exchanges.length === 0)
      notes.push(`${name} made no request with the \`fetch\` that it is given`);
    return [user, take ?? { exchanges: [] }] as const;
  });
  return new Map(takes);
}
