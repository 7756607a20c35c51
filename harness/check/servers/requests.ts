/** What the HTTP client notes in the outcome of a request. The history has only these texts, so they are data. */

import type { RecordedOperation } from "../checkers/recording.ts";

/** The result ends with this if a kept connection was closed without a response, and the request was sent again. */
export const resentMark = " on a second connection";
/** The result ends with this instead if the server had left the request waiting before it closed or reset the connection. */
export const cutMark = " after the server had dropped it once";
/** The result of a write ends with this if it is a redirect that a failed write may get too. */
export const unconfirmedMark = " (only a redirect)";
/** The reason of a failure begins with this if the service refuses the client's session, and accepts a new one. */
export const endedSessionMark = "the session has ended";

function hasMark({ output }: Pick<RecordedOperation, "output">, mark: string): boolean {
  return typeof output === "string" && output.endsWith(mark);
}

export function wasCut(request: Pick<RecordedOperation, "output">): boolean {
  return hasMark(request, cutMark);
}

export function wasResent(request: Pick<RecordedOperation, "output">): boolean {
  return hasMark(request, resentMark) || wasCut(request);
}

export function isUnconfirmed(write: Pick<RecordedOperation, "output">): boolean {
  return hasMark(write, unconfirmedMark);
}

export function showsEndedSession({ reason }: { readonly reason?: string | undefined }): boolean {
  return String(reason).startsWith(endedSessionMark);
}

/** Returns the text that stands for a job in a round trip. All have one length, so none is a part of another, and none needs escapes. */
export function valueOfJob(job: number): string {
  return `sq${String(job).padStart(7, "0")}x`;
}

/** It matches each such text, and captures its job. */
export const valuePattern = "sq(\\d{7})x";

/** The numbers of each kind of job begin here, so that no two writes of a run are equal. Those of a plan begin at 1. */
export const firstJobs = { final: 1_000_000, survey: 8_000_000, unwritten: 8_999_999, trial: 9_000_000 } as const;
