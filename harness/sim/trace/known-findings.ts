/** The findings that do not end a run, because a baseline knows them. */

import type { NodeId } from "../../protocol.ts";
import type { Stop } from "../model/budgets.ts";
import { assertionCodes } from "../servers/assertions.ts";

/** What a run has violated. As a pattern, it matches any value of a field that it lacks. */
export interface FindingId {
  readonly check: string;
  /** The role of the process that has ended or has not recovered. */
  readonly service?: string | undefined;
  /** Why that process has ended, or which assertion has failed. */
  readonly cause?: string | undefined;
  /** How a check of the history has failed. Only shrinking uses it, to keep a failure from turning into a known one. */
  readonly symptom?: string | undefined;
}

type Reported = Pick<Stop, "check" | "code" | "data">;
type Servers = readonly { readonly id: NodeId; readonly role: string }[];

const exitCodes = ["handler-threw", "error-exit", "cannot-start"];

/** Why a process has ended, or which assertion has failed; undefined for other violations. Different causes are different failures. */
export function exitCause({ code = "", data }: Pick<Stop, "code" | "data">): string | undefined {
  const cause = [...exitCodes, ...assertionCodes].includes(code) ? data?.["cause"] : undefined;
  return typeof cause === "string" ? cause : undefined;
}

/** `servers` are those of the violation's scenario. */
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

/** Keeps the first occurrence of each known finding in one run, and what its symptom needs. */
export class KnownFindings {
  /** When a crash first lost a write after which its node had sent a message, in µs. */
  exposedLossUs: number | undefined;
  private readonly patterns: readonly FindingId[];
  private readonly servers: Servers;
  private readonly clock: { readonly nowUs: number };
  private readonly firsts = new Map<string, Stop>();

  constructor(patterns: readonly FindingId[], servers: Servers, clock: { readonly nowUs: number }) {
    this.patterns = patterns;
    this.servers = servers;
    this.clock = clock;
  }

  /** Those that have occurred so far, in order. */
  get occurred(): readonly Stop[] {
    return [...this.firsts.values()];
  }

  has(violation: Reported): boolean {
    return isAmong(this.patterns, findingIdOf(violation, this.servers));
  }

  noteExposedLoss(): void {
    this.exposedLossUs ??= this.clock.nowUs;
  }

  add(violation: Reported & Pick<Stop, "sentence">): void {
    const key = findingKey(findingIdOf(violation, this.servers));
    if (!this.firsts.has(key)) this.firsts.set(key, { family: "invariant", ...violation, atUs: this.clock.nowUs });
  }
}
