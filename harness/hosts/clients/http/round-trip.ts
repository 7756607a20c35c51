/** Writes values and finds them in the responses of a read, by what a trial without faults has shown of both. */

import { firstJobs, valueOfJob, valuePattern } from "../../../check/servers/requests.ts";
import { PermanentError } from "../errors.ts";
import type { Step, Steps } from "../target.ts";
import { getOf } from "./browser.ts";
import { withoutEscapes } from "./escapes.ts";
import { isMove } from "./moves.ts";
import { fillStep, uuidOf } from "./placeholders.ts";
import { fitsPattern, namesNewPath, patternOf, type RedirectPattern, redirectPartsOf, redirectTargetOf } from "./redirects.ts";
import { classOf, describeResponse, type Response, startLength } from "./response.ts";
import { startError } from "./session.ts";

/** How the service responds without faults. It is plain data. */
export interface Trial {
  /** It is given if a write redirects. */
  readonly redirect: RedirectPattern | undefined;
  /** It is given if the text of `contains` is on the page to which a write redirects, and is the path of one such page. */
  readonly resultPage: string | undefined;
  /** The read of a value that was not written has this status. It repeats the value so often, as a page of search results does. */
  readonly absent: { readonly status: number; readonly echoes: number };
}

const placeholder = valueOfJob(0);

const withoutSpaces = (text: string): string => text.replace(/\s+/g, "");

/** Encoders of JSON and templates differ in their spaces and escapes. The text of `contains` may be written with or without those. */
function comparisonsOf(contains: string, body: string): (readonly [wanted: string, found: string])[] {
  const plain = withoutSpaces(withoutEscapes(body));
  return [
    [withoutSpaces(contains), plain],
    [withoutSpaces(withoutEscapes(contains)), plain],
    [withoutSpaces(contains), withoutSpaces(body)],
  ];
}

export function hasText({ contains }: Step, { body }: Response): boolean {
  return contains === undefined || comparisonsOf(contains, body).some(([wanted, found]) => found.includes(wanted));
}

function withUuid(step: Step, { uuidSeed }: Steps, job: number): Step {
  return uuidSeed === undefined ? step : fillStep(step, { uuid: { text: uuidOf(uuidSeed, job) } });
}

function withJob(step: Step, job: number): Step {
  return JSON.parse(JSON.stringify(step).replaceAll(placeholder, valueOfJob(job)));
}

export function writeOf(steps: Steps, job: number): Step {
  return { ...withJob(withUuid(steps.write!, steps, job), job), isWrite: true };
}

export function readOf(steps: Steps, job: number): Step {
  return withJob(withUuid(steps.read!, steps, job), job);
}

/** Returns a job for each place at which the body shows one. A text without a value stands for the `job` of the request. */
function jobsIn(steps: Steps, { body }: Response, job: number | undefined): number[] {
  const { contains = placeholder } = withUuid(steps.read!, steps, job ?? 0);
  let found: number[] = [];
  for (const [wanted, text] of comparisonsOf(contains, body)) {
    const parts = wanted.split(placeholder).map(RegExp.escape);
    // A service may change the case of what it stores.
    found = [...text.matchAll(new RegExp(parts.join(valuePattern), "gi"))].map(([, digits]) => Number(digits ?? job));
    if (found.length > 0) break;
  }
  return found.filter((one) => (job === undefined ? one < firstJobs.trial : one === job));
}

export function isAcknowledgement(write: Step, response: Response, { redirect, resultPage }: Trial): boolean {
  if (resultPage === undefined && !hasText(write, response)) return false;
  if (redirect === undefined) return classOf(response.status) === 2;
  return fitsPattern(redirectPartsOf(response, write), redirect);
}

/** Many forms redirect to one page whatever the outcome, and show it there. */
export function mayHideFailure({ contains }: Step, { redirect }: Trial): boolean {
  return contains === undefined && redirect !== undefined && !namesNewPath(redirect);
}

export function isReadResult({ status }: Response, { absent }: Trial): boolean {
  return classOf(status) === 2 || status === absent.status;
}

/** Returns each job once for each copy in the response. A single copy appears `shown` times. */
export function jobsShown(steps: Steps, response: Response, { absent }: Trial, job: number | undefined, shown = 1): number[] {
  if (classOf(response.status) !== 2) return [];
  const counts = new Map<number, number>();
  for (const one of jobsIn(steps, response, job).slice(absent.echoes)) counts.set(one, (counts.get(one) ?? 0) + 1);
  return [...counts].flatMap(([one, count]) => Array<number>(Math.ceil(count / shown)).fill(one));
}

/** What a trial needs of a session. */
export interface TrialClient {
  send(step: Step): Promise<Response>;
  isRefusal(response: Response, step: Step): boolean;
  /** Returns the number of a job that no earlier trial has used. */
  nextJob(): number;
}

function adviceOnWrite({ isNavigation }: Step, { status }: Response): string {
  const usual = "check its path and body; if it needs a CSRF token, name a page that has one as `page`";
  return isNavigation && status === 403 ? `${usual}; if the service expects another Origin, give that in \`headers\`` : usual;
}

async function tryWrite(steps: Steps, client: TrialClient): Promise<{ parts?: string[] | undefined; page?: string }> {
  const step = writeOf(steps, client.nextJob());
  const response = await client.send(step);
  if (client.isRefusal(response, step))
    throw startError("`write`", response, steps.login ? "check the credentials of `login`" : "add `login` or `headers`");
  if (isMove(response)) throw startError("`write`", response, "it was not performed, so write the URL that the service expects");
  if (classOf(response.status) > 3) throw startError("`write`", response, adviceOnWrite(step, response));
  const parts = redirectPartsOf(response, step);
  if (hasText(step, response)) return { parts };
  const page = parts && redirectTargetOf(response, step);
  const shown = page === undefined ? response : await client.send(getOf(page, step));
  if (page !== undefined && classOf(shown.status) === 2 && hasText(step, shown)) return { parts, page };
  const place = page === undefined ? "in the response to `write`" : "on the page to which `write` redirects";
  const message = `expected the text of \`contains\` ${place}, found ${describeResponse(shown, startLength)}`;
  throw classOf(shown.status) === 5 ? new Error(message) : new PermanentError(message);
}

/** @throws if the service refuses a request */
export async function makeTrial(steps: Steps, client: TrialClient): Promise<Trial> {
  const { parts: first, page: resultPage } = await tryWrite(steps, client);
  const second = first && (await tryWrite(steps, client)).parts;
  const read = readOf(steps, firstJobs.unwritten);
  const response = await client.send(read);
  const { status } = response;
  const meansAbsent = status === 404 || (read.namesValue && [302, 303, 400, 410, 422].includes(status));
  if (client.isRefusal(response, read) || (classOf(status) !== 2 && !meansAbsent))
    throw startError("`read`", response, "it must respond with 2xx, or with 404 for a value that is missing");
  const echoes = classOf(status) === 2 && read.namesValue ? jobsIn(steps, response, firstJobs.unwritten).length : 0;
  return { redirect: first && second && patternOf(first, second), resultPage, absent: { status, echoes } };
}
