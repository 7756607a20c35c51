/** Identifies what a run has violated by its check, its service and its cause. */

import type { NodeId } from "../../protocol.ts";
import { assertionCodes } from "../servers/assertions.ts";
import type { Stop } from "./budgets.ts";

/** What a run has violated. When the id is used as a pattern, an absent field matches any value. */
export interface FindingId {
  readonly check: string;
  /** The role of the process that has ended or has not recovered. */
  readonly service?: string | undefined;
  /** Why that process has ended, which assertion has failed, or where a failure was observed. */
  readonly cause?: string | undefined;
  /** How a check of the history has failed. Only shrinking uses it, to keep a failure from turning into a known failure. */
  readonly symptom?: string | undefined;
}

export type Reported = Pick<Stop, "check" | "code" | "data"> & { readonly origin?: string };
export type Servers = readonly { readonly id: NodeId; readonly role: string }[];

/** The codes of the violations in which a process has ended. */
export const exitCodes = ["handler-threw", "error-exit", "cannot-start"];

/**
 * Why a process has ended, which assertion has failed, or where a failure was observed; undefined for other violations. Different causes are
 * different failures.
 */
export function exitCause({ code = "", data, origin }: Omit<Reported, "check">): string | undefined {
  const cause = [...exitCodes, ...assertionCodes].includes(code) ? data?.["cause"] : undefined;
  return typeof cause === "string" ? cause : origin;
}

/** `servers` are the servers of the violation's scenario. */
export function findingIdOf(violation: Reported, servers: Servers): FindingId {
  const { check, code = "", data } = violation;
  const service = exitCodes.includes(code) ? servers.find(({ id }) => id === data?.["node"])?.role : undefined;
  const cause = exitCause(violation);
  return { check, ...(service !== undefined && { service }), ...(cause !== undefined && { cause }) };
}

/** The text is equal for equal findings. */
export const findingKey = ({ check, service, cause }: FindingId): string => JSON.stringify([check, service, cause]);

/** Whether one of the patterns matches the finding. */
export function isAmong(patterns: readonly FindingId[], found: FindingId): boolean {
  return patterns.some(
    ({ check, service = found.service, cause = found.cause, symptom = found.symptom }) =>
      check === found.check && service === found.service && cause === found.cause && symptom === found.symptom,
  );
}
