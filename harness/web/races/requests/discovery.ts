/** Finds out which requests an app takes, and what each reads and writes: from its schema, its flows, and a browser's recording. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { isLogin } from "../../../hosts/common/api-client/harm.ts";
import type { Observation } from "../../../observations/observation.ts";
import { notTested } from "../../../text/notes.ts";
import { describeCall, describeResponse, isRead, isServerError, isSuccess, nameOf } from "../call.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { isListed, type Settings } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import { loginStepsOf, recordedLogIn, withAllAccounts } from "./accounts/recorded-login.ts";
import { findSenders } from "./accounts/senders.ts";
import { type RequestTemplate, users } from "./builder.ts";
import { readApi } from "./document.ts";
import { explore } from "./explore.ts";
import { reachDatabase } from "./first-contact.ts";
import { findState, record } from "./flows.ts";
import { describeRecording, omittedWritesOf, type Recording, withBasePath } from "./har.ts";
import { type Limit, limitOf } from "./limits.ts";
import { findLogin } from "./login.ts";
import { knowledgeOf } from "./producers.ts";
import { templatesOf, type UserRecordings, withAuthorization } from "./recorded.ts";
import { activityOf, describeFailure, hasEffect, type Trial, Trials } from "./trials.ts";

/** A template that has succeeded. */
export interface WorkingRequest {
  readonly template: RequestTemplate;
  readonly activity: Activity;
  /** Set by `Discovery.findLimits`. */
  limit: Limit | undefined;
}

export interface Discovery {
  readonly known: readonly WorkingRequest[];
  /** By operation: why it never succeeded. */
  readonly unreached: ReadonlyMap<string, string>;
  /** The operations that the scenario lists under `skip`. */
  readonly skipped: ReadonlySet<string>;
  /** The operations by which users sign up and log in. */
  readonly authentication: ReadonlySet<string>;
  /** The trials of operations that only ever got a 5xx or a crash. */
  readonly broken: readonly Trial[];
  /** The templates of operations that never succeeded, and still stored something. */
  readonly refused: readonly RequestTemplate[];
  readonly trials: Trials;
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  /** Finds how often each write can be repeated. That takes about as long as the rest of discovery. */
  findLimits(): Experiment<void>;
}

/** Reads whose responses are about the server, and not about its data. */
export const aboutTheServer =
  /^GET (?:\/[^/{]+){0,2}\/(?:_?health\w*|ready\w*|live\w*|metrics|ping|docs?(?:-json)?|openapi(?:\.\w+)?|swagger[\w.-]*)(?:\/\w+)?$/;

/** The work that exploring may take, in the unit of `AppRunner.cost`: in all, and for each operation. */
const allowance = { base: 600, perOperation: 25 } as const;

export function* discoverRequests(runner: AppRunner, reruns: Reruns): Experiment<Discovery> {
  const { settings } = runner;
  const trials = new Trials(runner);
  const notes: string[] = [];
  const observations: Observation[] = [];
  const successes: Trial[] = [];
  const failures = new Map<string, Trial | string>();
  const skipped = new Set<string>();
  const authentication = new Set<string>();
  const aboutServer = new Set<string>();
  const isWanted = ({ f }: { readonly f: string }): boolean => {
    if (isListed(settings.skip, f)) skipped.add(f);
    else if (aboutTheServer.test(f)) aboutServer.add(f);
    return !skipped.has(f) && !aboutServer.has(f);
  };

  const listed = yield* execute(
    { actions: [{ id: "list-flows", command: { kind: "list-flows" } }], last: [] },
    { isTrial: true },
  );
  // The run of each seed says why an app does not start.
  if (listed.stop !== undefined) return nothingDiscovered(trials);
  const own = (listed.attempts.get("list-flows")?.output ?? { flows: [], hasLogin: false }) as {
    readonly flows: readonly string[];
    readonly hasLogin: boolean;
    readonly accounts?: readonly string[];
  };
  const read = yield* readApi(reruns);
  if (typeof read === "string") observations.push(unsent(settings.openapi!, read));
  else notes.push(...(read?.notes ?? []).map(notTested));
  const api = typeof read === "object" ? { ...read, endpoints: read.endpoints.filter(isWanted) } : undefined;
  const knowledge = knowledgeOf(api?.endpoints ?? []);
  if (!runner.can.seeInside) yield* reachDatabase(trials, api?.endpoints ?? [], knowledge);

  const recordings: UserRecordings[] = [];
  let logIns: UserRecordings = new Map();
  for (const [i, flow] of (own.flows.length === 0 && own.hasLogin ? [undefined] : own.flows).entries()) {
    const recorded = yield* record(own.hasLogin, flow, i === 0 ? own.accounts : []);
    if (i === 0) logIns = recorded.logIns;
    if (flow !== undefined) recordings.push(recorded.byUser);
    const problems = [...recorded.notes, ...(i > 0 || flow === undefined ? [] : errorsOf(logIns))];
    observations.push(...problems.map((text) => unsent(flow ?? "login", text)));
  }
  const loginSteps = loginStepsOf(logIns);
  const login = own.hasLogin || api === undefined ? undefined : yield* findLogin(api, trials, knowledge);
  trials.logIn = login?.logIn ?? recordedLogIn(loginSteps, logIns);
  const variesInputs = isEnabled(settings, "inputs");
  if (own.hasLogin && (variesInputs || own.accounts !== undefined)) trials.logIn = withAllAccounts(trials.logIn, logIns);
  trials.user = own.hasLogin || own.flows.length > 0 || login !== undefined ? users[0] : undefined;
  for (const template of [...loginSteps, ...(login?.steps ?? []).map(({ added }) => added.template)])
    if (template !== undefined) authentication.add(template.f);

  const demanded = new Set<string>();
  function* addRecorded(byUser: UserRecordings, known: typeof loginSteps): Experiment<void> {
    const [first] = byUser.values();
    const failed = new Set<RequestTemplate>();
    for (const [i, template] of templatesOf(byUser, known, isWanted).entries()) {
      const { request, response } = first!.exchanges[i]!;
      if (i < known.length || !isWanted(template ?? request)) continue;
      if (recordings.includes(byUser) && isSuccess(response)) demanded.add((template ?? request).f);
      const trial = template && (yield* findState(trials, template, failed));
      if (trial?.succeeded === true) successes.push(yield* findSenders(trials, trial));
      else
        failures.set(
          (template ?? request).f,
          trial ?? `${describeCall(request)} got ${describeResponse(response)}, and builds on a request that is not sent`,
        );
      if (trial?.succeeded === false) failed.add(template!);
    }
  }
  for (const byUser of recordings) yield* addRecorded(byUser, loginSteps);
  if (settings.har !== undefined) {
    const recording = reruns.document(settings.har) as Recording;
    const exchanges = withAuthorization(withBasePath(recording.exchanges, settings.base));
    notes.push(...describeRecording(recording, settings.har));
    for (const f of omittedWritesOf(recording)) if (isWanted({ f })) failures.set(f, `it is left out of ${settings.har}`);
    for (const { request } of exchanges) if (isLogin(request)) authentication.add(request.f);
    yield* addRecorded(new Map([[undefined, { exchanges }]]), []);
    if (successes.length === 0 && settings.base === undefined && recording.exchanges.some(({ isRelative }) => isRelative))
      notes.push(
        `the URLs of ${settings.har} start with a variable that has no value; if it includes a path such as /api, set \`base\``,
      );
  }

  if (api !== undefined) {
    trials.allow((allowance.base + allowance.perOperation * api.endpoints.length) * (trials.logIn.accounts?.length ?? 1));
    for (const { f, body } of api.endpoints)
      failures.set(
        f,
        typeof body === "object"
          ? `its body is ${body.unsupported}, which is not generated`
          : "the budget for exploring ended before it was tried",
      );
    const explored = yield* explore(
      trials,
      api.endpoints.filter(({ body }) => typeof body !== "object"),
      knowledge,
      login?.steps ?? [],
      variesInputs,
    );
    notes.push(...explored.notes);
    successes.push(...explored.successes);
    for (const [f, trial] of explored.failures) failures.set(f, trial);
    if (own.hasLogin) for (const endpoint of api.endpoints.filter(isLogin)) authentication.add(endpoint.f);
  }
  if (settings.openapi === undefined && settings.har === undefined && own.flows.length === 0)
    notes.push("the workload api has no requests to send; give it `openapi` or `har`, or write `flows` in the app's file");

  const known = successes.map(
    (trial): WorkingRequest => ({ template: trial.added.template, activity: activityOf(trial), limit: undefined }),
  );
  for (const { template } of known) failures.delete(template.f);
  function* findLimits(): Experiment<void> {
    trials.allow(allowance.base + allowance.perOperation * known.length);
    for (const one of known) {
      const { template } = one;
      const mayHaveLimit =
        !isRead(template) &&
        !template.f.startsWith("DELETE ") &&
        template.base === undefined &&
        !authentication.has(template.f) &&
        !trials.isExhausted;
      if (mayHaveLimit) one.limit = yield* limitOf(trials, template, knowledge.amounts);
    }
  }
  if (aboutServer.size > 0)
    notes.push(`not sent, because they describe the server and not its data: ${[...aboutServer].join(", ")}`);
  const operations = [...known.map(({ template }) => template.f), ...failures.keys(), ...skipped];
  const tried = [...failures.values()].filter((one) => typeof one !== "string");
  return {
    known,
    unreached: new Map([...failures].map(([f, why]) => [f, typeof why === "string" ? why : describeFailure(why)])),
    skipped,
    authentication,
    broken: tried.filter(({ response, execution }) => isServerError(response) || execution.stop?.isCrash === true),
    refused: tried.filter((trial) => hasEffect(activityOf(trial))).map(({ added }) => added.template),
    trials,
    notes,
    observations: [...observations, ...unsentWritesOf(demanded, failures), ...unmatchedNamesOf(settings, operations)],
    findLimits,
  };
}

function nothingDiscovered(trials: Trials): Discovery {
  const lists = { known: [], broken: [], refused: [], notes: [], observations: [] };
  return { ...lists, unreached: new Map(), skipped: new Set(), authentication: new Set(), trials, *findLimits() {} };
}

const unsent = (place: string, text: string): Observation => ({ code: "unsent-requests", place, text, times: 0 });

/** `demanded`: the operations that have succeeded in a flow. The user wrote that for this test, whereas a document lists all operations. */
function unsentWritesOf(demanded: ReadonlySet<string>, failures: ReadonlyMap<string, unknown>): Observation[] {
  return [...demanded]
    .filter((f) => !isRead({ f }) && failures.has(f))
    .map((f) => unsent(nameOf(f), `${nameOf(f)} succeeds in its flow, but not when the search repeats it`));
}

function unmatchedNamesOf(settings: Settings, operations: readonly string[]): Observation[] {
  return (["exempt", "skip"] as const).flatMap((setting) =>
    (settings[setting] ?? [])
      .filter((pattern) => !/^(?:JOB|TIMER|AFTER) /.test(pattern) && !operations.some((f) => isListed([pattern], f)))
      .map((pattern) => ({ code: "unmatched-name", text: `"${pattern}" under \`${setting}\` names no operation`, times: 0 })),
  );
}

function errorsOf(logIns: UserRecordings): string[] {
  const { error } = (logIns.get(users[0]) ?? {}) as { readonly error?: string };
  return error === undefined ? [] : [`the log-in threw: ${error}`];
}
