/** The ids of the operations that seedquake adds to a plan, such as the last reads and the final requests. Digests and saved histories contain them. */

const prefix = "probe-";

/** The id of an added operation, such as "probe-c1-0-2". */
export function finalRequestId(...parts: readonly (string | number)[]): string {
  return `${prefix}${parts.join("-")}`;
}

/** Whether the operation is no part of the plan. */
export function isFinalRequest({ id }: { readonly id: string }): boolean {
  return id.startsWith(prefix);
}

/** Whether it is one of the reads and requests that each client sends after the heal. Scripts and workloads add other operations too. */
export function isSentAfterHeal(id: string, client: string): boolean {
  return id.startsWith(finalRequestId(client, ""));
}

/** What `finalRequestId` was given, as far as no part has a dash. Undefined for an operation of the plan. */
export function finalRequestParts(id: string): string[] | undefined {
  return isFinalRequest({ id }) ? id.slice(prefix.length).split("-") : undefined;
}
