/** Finds what in a response is a credential: the cookie or token with which a refused request gets another status. */

import { type Client, type Exchange, newSession } from "../client.ts";
import { leavesOf } from "../pool.ts";
import { grantingIndex, type Login, type SignedIn, type Step, type Token, tokenIn } from "./login.ts";

export type ProtectedRequest = Login["gate"];
export type Carrier = Pick<Token, "header" | "prefix">;

/** The texts that may be tokens, the likeliest first. */
function candidatesIn({ request, response }: Exchange): Pick<Token, "in" | "path">[] {
  const sent = leavesOf(request.body ?? request.form).map(([, value]) => value);
  const rankOf = (name: string): number =>
    /refresh|csrf|xsrf/i.test(name) ? 2 : /token|jwt|key|session|auth|access/i.test(name) ? 0 : 1;
  return (["body", "header"] as const)
    .flatMap((place) =>
      leavesOf(place === "body" ? response?.body : response?.headers).map(([path, value]) => ({ in: place, path, value })),
    )
    .filter(({ path, value }) => {
      const isNamed = /token|jwt|key|session(?:_?id)?$/i.test(path.at(-1) ?? "") && !/type/i.test(path.at(-1) ?? "");
      return (
        typeof value === "string" &&
        /^(?:\w+ )?[!-~]+$/.test(value) &&
        (isNamed || value.length >= 16) &&
        !/^\d{4}-\d\d-|^https?:/.test(value) &&
        !sent.includes(value)
      );
    })
    .sort((a, b) => rankOf(a.path.join()) - rankOf(b.path.join()))
    .slice(0, 3)
    .map(({ value: _, ...place }) => place);
}

/** Undefined if nothing that the steps gave opens a gate. `carriers`: where the app looks for a token, besides Authorization. */
export function findCredential(
  client: Client,
  steps: readonly Step[],
  { session, exchanges }: SignedIn,
  gates: readonly ProtectedRequest[],
  carriers: readonly Carrier[],
): Login | undefined {
  const granting = exchanges[grantingIndex(steps)]!;
  if (granting.status === 0 || granting.status >= 400) return undefined;
  const statusOf = (
    { request }: ProtectedRequest,
    own: Readonly<Record<string, string>>,
    cookies = new Map<string, string>(),
  ): number => client.send(request, { ...newSession(), headers: own, cookies: new Map(cookies) }).status;
  // 403 counts, as the only guarded request may be for administrators.
  const isOpen = (gate: ProtectedRequest, status: number): boolean =>
    status !== gate.status && status !== 401 && status > 0 && status < 500;
  const styles = [...["Bearer ", "Token ", "", "JWT "].map((prefix) => ({ header: "authorization", prefix })), ...carriers];
  for (const gate of gates) {
    // A token outlasts a restart of the server more often than a session does.
    for (const token of candidatesIn(granting).flatMap((place) =>
      [...styles, { header: "cookie", prefix: `${place.path.at(-1)}=` }].map((style) => ({ ...place, ...style })),
    )) {
      const value = String(tokenIn(granting, token));
      const status = statusOf(gate, { [token.header]: token.prefix + value });
      // Some apps only have another status for a wrong token than for none.
      if (isOpen(gate, status) && statusOf(gate, { [token.header]: token.prefix + [...value].reverse().join("") }) !== status)
        return { steps, token, gate };
    }
    if (session.cookies.size > 0 && isOpen(gate, statusOf(gate, {}, session.cookies))) return { steps, gate };
  }
  return undefined;
}
