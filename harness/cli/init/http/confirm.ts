/** Chooses among the URLs of a service by what a start has shown. */

import { hasClass, type Reach, type Reply, type RoundTripDraft, type TriedUrl } from "../../../sim/servers/url-scan.ts";
import type { Observer } from "../stores/observing.ts";
import type { Settled } from "../stores/settle.ts";
import { type Candidate, urlOf } from "./candidates.ts";

export interface Confirmed extends Pick<Settled, "lines" | "outcome"> {
  /** This is the first candidate unless the outcome is "works". */
  readonly chosen: Candidate;
  /** Whether any response was HTTP. It is undefined if a port may still speak that. */
  readonly isHttp: boolean | undefined;
  /** Whether the request for `chosen` sends data to a store. It is undefined if that is not known. */
  readonly reachesStore?: boolean;
  /** It is given if the service has an OpenAPI document that suggests one. */
  readonly roundTrip?: RoundTripDraft | undefined;
}

type Replies = ReadonlyMap<Candidate, Reply>;

/** One start tries all URLs without TLS. Each URL with TLS needs its own. */
const maxStarts = 3;
const maxShown = 6;
const replyWords = { unreachable: "no connection", silent: "no response", "not-http": "another protocol", untried: "no success" };

function describeReplies(candidates: readonly Candidate[], replies: Replies): string[] {
  const lines = new Map<string, string>();
  for (const candidate of candidates) {
    const reply = replies.get(candidate);
    if (reply === undefined) continue;
    const words = typeof reply === "number" ? `status ${reply}` : replyWords[reply];
    // Another Host header is worth a line only if it makes a difference.
    const key = `${urlOf({ ...candidate, hostHeader: undefined })} ${words}`;
    if (!lines.has(key)) lines.set(key, `tried ${urlOf(candidate)}: ${words}`);
  }
  return [...lines.values()].slice(0, maxShown);
}

/** Returns the best URL that works or may still be tried. A redirect seldom reaches a database, so it is its service's last choice. */
function choose(candidates: readonly Candidate[], replies: Replies, mayStart: boolean): Candidate | undefined {
  const open = candidates.filter((one) => (replies.has(one) ? hasClass(replies.get(one), 2, 3) : one.isSecure && mayStart));
  return open.find((one) => one.service === open[0]!.service && !hasClass(replies.get(one), 3)) ?? open[0];
}

/** `textOf` returns the scenario for a URL. A path whose request reaches one of the nodes of the `stores` is preferred. */
export async function confirm(
  candidates: readonly Candidate[],
  textOf: (candidate: Candidate) => string,
  observe: Observer,
  stores: readonly string[] = [],
): Promise<Confirmed> {
  let reach: (Reach & { readonly url: TriedUrl })[] = [];
  const confirmed = await confirmAny(candidates, textOf, async (text, urls) => {
    const seen = await observe(text, urls);
    if ("reach" in seen) reach = seen.reach?.map((one) => ({ ...one, url: urls![one.index]! })) ?? reach;
    return seen;
  });
  const { chosen, outcome } = confirmed;
  const own = reach.filter(({ url }) => urlOf({ ...url, path: "/" }) === urlOf({ ...chosen, path: "/" }));
  if (outcome !== "works" || stores.length === 0 || own.length === 0) return confirmed;
  const reaching = own.filter(({ nodes }) => nodes.some((node) => stores.includes(node)));
  const [best] = reaching;
  if (best === undefined || reaching.some(({ path }) => path === chosen.path))
    return { ...confirmed, reachesStore: best !== undefined };
  const source = `a trial in which it reached ${best.nodes.filter((node) => stores.includes(node)).join(" and ")}`;
  const lines = [`tried ${urlOf(chosen)}: it was not seen to use a store`];
  return { ...confirmed, lines, chosen: { ...chosen, path: best.path, source }, reachesStore: true };
}

/** Finds the first URL that works. */
async function confirmAny(
  candidates: readonly Candidate[],
  textOf: (candidate: Candidate) => string,
  observe: Observer,
): Promise<Confirmed> {
  const replies = new Map<Candidate, Reply>();
  let roundTrip: RoundTripDraft | undefined;
  const result = (outcome: Confirmed["outcome"], lines: readonly string[], chosen = candidates[0]!): Confirmed => {
    const all = [...replies.values()];
    if (outcome === "works" || all.some((reply) => typeof reply === "number"))
      return { outcome, lines, chosen, isHttp: true, roundTrip };
    const isOther = all.length > 0 && all.every((reply) => reply === "not-http");
    return { outcome, lines, chosen, isHttp: isOther ? false : undefined };
  };
  const accept = (chosen: Candidate): Confirmed => {
    const lines = describeReplies(candidates.slice(0, candidates.indexOf(chosen)), replies);
    const reply = replies.get(chosen);
    if (hasClass(reply, 3)) lines.push(`note: ${urlOf(chosen)} only redirects (status ${reply}), and clients do not follow`);
    return result("works", lines, chosen);
  };
  for (let starts = 1, current = candidates[0]!; ; starts++) {
    const urls = [current, ...candidates.filter((one) => one !== current && !one.isSecure)];
    const seen = await observe(textOf(current), urls);
    if ("refusal" in seen) return result("fails", [`still needed: ${seen.refusal}`]);
    const { isReady, isLate, problem, replies: own = [] } = seen;
    for (const [i, reply] of own.entries()) replies.set(urls[i]!, reply);
    const { index = 0, route, document } = seen.api ?? {};
    roundTrip ??= seen.api?.roundTrip;
    // A route of the API is more likely to use the database than the root or a health check.
    if (route !== undefined && !(hasClass(own[0], 2, 3) && !isReady))
      return result("works", [], { ...urls[index]!, path: route, source: `the OpenAPI document ${document}` });
    if (isReady && !hasClass(own[0], 3)) return accept(current);
    // Another URL does not help if the containers do not start, or if the client rejects a response that has a good status.
    const isBroken = !isReady && (own.length === 0 || hasClass(own[0], 2, 3));
    const next = isBroken ? undefined : choose(candidates, replies, starts < maxStarts && !isLate);
    if (next === undefined) {
      if (isLate) return result("late", describeReplies(candidates, replies));
      const [why = "no URL responded with 2xx or 3xx", ...rest] = problem ?? [];
      const details = [...rest, ...describeReplies(candidates, replies)].map((line) => `  ${line}`);
      return result("fails", [`still needed: correct \`connect\` or the set-up, since ${why}`, ...details]);
    }
    if (replies.has(next)) return accept(next);
    current = next;
  }
}
