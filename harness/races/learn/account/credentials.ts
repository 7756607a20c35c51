/** Finds what in a response is a credential: the cookie or token with which a refused request gets another status. */

import { valueAt } from "../../call.ts";
import { authorizationSchemes, type Carrier, tokenCandidatesOf } from "../../requests/accounts/tokens.ts";
import { type Client, newSession } from "../client.ts";
import { leavesOf } from "../pool.ts";
import { grantingIndex, type Login, type SignedIn, type Step } from "./login.ts";

export type ProtectedRequest = Login["gate"];

/** Returns undefined if no token or cookie authorizes a protected request. `carriers`: where the app looks for a token, besides Authorization. */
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
  const sent = leavesOf(granting.request.body ?? granting.request.form).map(([, value]) => value);
  const tokens = tokenCandidatesOf(granting.response!, [...authorizationSchemes, ...carriers], sent);
  for (const gate of gates) {
    // A token outlasts a restart of the server more often than a session does.
    for (const token of tokens) {
      const value = String(valueAt(granting.response!, token.place));
      const status = statusOf(gate, { [token.header]: token.prefix + value });
      // Some apps only have another status for a wrong token than for none.
      if (isOpen(gate, status) && statusOf(gate, { [token.header]: token.prefix + [...value].reverse().join("") }) !== status)
        return { steps, token, gate };
    }
    if (session.cookies.size > 0 && isOpen(gate, statusOf(gate, {}, session.cookies))) return { steps, gate };
  }
  return undefined;
}
