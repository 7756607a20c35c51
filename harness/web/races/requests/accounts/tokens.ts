/** Lists where the response to a log-in may have its token, and how a request may carry it. `init` and the search both try these. */

import type { ApiResponse } from "../../call.ts";
import { outputsOf } from "../outputs.ts";

/** The header that carries a token, and the text before the token, such as "Bearer ". */
export interface Carrier {
  readonly header: string;
  readonly prefix: string;
}

export interface Token extends Carrier {
  /** Where the response has it, as in a reference: ".user.token" or ":authorization". */
  readonly place: string;
}

export interface TokenCandidate extends Token {
  /** Whether it is named as a token. Any other text may be used only after it has authorized a request. */
  readonly isNamed: boolean;
}

export const authorizationSchemes: readonly Carrier[] = ["Bearer ", "Token ", "", "JWT "].map((prefix) => ({
  header: "authorization",
  prefix,
}));

/** `header` is in lower case. */
export const mayCarryToken = (header: string): boolean => /token|auth|key|session|jwt/.test(header);

const maxPlaces = 3;
const minUnnamedLength = 16;
const ranks = { token: 0, session: 1, related: 2, unnamed: 3, otherPurpose: 4 } as const;

function rankOf(place: string): number {
  if (/refresh|csrf|xsrf|type/i.test(place)) return ranks.otherPurpose;
  if (/(?:token|jwt|api_?key|:authorization)[^.]*$/i.test(place)) return ranks.token;
  if (/session(?:_?id)?$/i.test(place)) return ranks.session;
  return /token|jwt|key|session|auth|access/i.test(place) ? ranks.related : ranks.unnamed;
}

/** Each possible token with each of the carriers and as a cookie, the likeliest first. `sent`: the request's values, which are not tokens. */
export function tokenCandidatesOf(
  response: ApiResponse,
  carriers: readonly Carrier[],
  sent: readonly unknown[] = [],
): TokenCandidate[] {
  const isPossible = (place: string, value: string): boolean =>
    rankOf(place) <= ranks.session ||
    (/^(?!\d{4}-\d\d-|https?:)(?:\w+ )?[!-~]+$/.test(value) && (value.length >= minUnnamedLength || /key$/i.test(place)));
  return outputsOf("POST /", response)
    .filter(({ place, value }) => typeof value === "string" && isPossible(place, value) && !sent.includes(value))
    .filter(({ place }) => place !== ":etag" && place !== ":location")
    .sort((a, b) => rankOf(a.place) - rankOf(b.place))
    .slice(0, maxPlaces)
    .flatMap(({ place }) => {
      const cookie = { header: "cookie", prefix: `${place.split(/[.:]/).at(-1)}=` };
      return [...carriers, cookie].map((carrier) => ({ ...carrier, place, isNamed: rankOf(place) <= ranks.session }));
    });
}
