/**
 * Names an HTTP request in a way that stays the same between runs.
 *
 * Faults name the requests that they are aimed at, and a counterexample stores those names. A token that the app has issued must not be
 * stored, and no variable could restore it. So a request never has a token in its name: the network, the scenario and the planner all call
 * `GET /confirm/k3x9q7w2z8v4` by the name `GET /confirm/*`. Stories take the path from the request's bytes, which are masked.
 */

import { mayBeIssued } from "./issued-secrets.ts";

/** In a stored name, it stands for a segment with a secret that only a run knows. It matches any segment. */
export const hiddenSegment = "**";

/** With a star for each segment of a request's path that may be a token. A reference to a secret stays, and so does any other text. */
export function withoutPathTokens(text: string): string {
  return text.replace(/(?<=\b[A-Z]+ )\/\S*/g, (path) =>
    path.replace(/[^/]+/g, (segment) => (mayBeIssued(segment) && !segment.includes("{{secret:") ? "*" : segment)),
  );
}

/** "GET /orders/*": without the query, and with a star for each segment that has a digit or may be a token. */
export function routeOf(method: string, target: string): string {
  return withoutPathTokens(`${method} ${target.replace(/[?#].*/s, "").replace(/[^/]*\d[^/]*/g, "*")}`);
}

/** Whether the name of a request, such as "POST /orders/7", matches a name with stars. */
export function hasRoute(request: string, route: string): boolean {
  const [own, wanted] = [request.split("/"), route.split("/")];
  const fits = (segment: string, i: number): boolean =>
    segment === own[i] || segment === hiddenSegment || (segment === "*" && /\d/.test(own[i]!));
  return own.length === wanted.length && wanted.every(fits);
}
