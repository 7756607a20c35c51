/** Describes how protocol code broke the contract of protocol.ts. */

import type { ViolationData } from "../../protocol.ts";
import { AmbientError } from "./guards.ts";
import { siteOf, userSite } from "./sites.ts";

/** Thrown into protocol code that breaks the contract. The message is the violation's sentence. */
export class ContractError extends Error {}

/** A hosted app needs what no simulated process can have. The run ends without a verdict, and the message is its sentence. */
export class CannotHostError extends Error {}

/** A host has counted more work than a run may have. */
export class RunTooLongError extends CannotHostError {}

/** The sentence for an exception in seedquake's own code, while it served the program of a node. */
export function describeOwnError(node: string, error: unknown): string {
  const place = error instanceof Error ? /^\s+at (.*)$/m.exec(error.stack ?? "")?.[1] : undefined;
  return `seedquake failed while it ran ${node}, which is not the program's fault: ${String(error)}${place === undefined ? "" : ` in ${place}`}; please report this`;
}

export interface ContractViolation {
  /** Set if a program has itself reported this invariant as violated. The violation is then not a breach of the contract. */
  readonly invariant?: string;
  /** The check of the contract. Default: "contract". */
  readonly check?: string | undefined;
  readonly sentence: string;
  /** Names what is wrong, and stays when the sentence is reworded. */
  readonly code: string;
  readonly data: ViolationData;
  /** The line of protocol code that it came from. */
  readonly where?: string;
}

const frozen = /read only property|not extensible|Cannot delete property|Cannot add property|Cannot redefine property/;

/**
 * `handler`: the label of the handler that threw. `isProcess`: the node is a hosted program, whose author knows nothing of
 * handlers. `otherSite`: the line to name if the error's stack has no suitable line.
 */
export function violationFromError(
  node: string,
  handler: string,
  error: unknown,
  isProcess = false,
  otherSite?: string,
): ContractViolation {
  const site = siteOf(error) ?? otherSite;
  const where = site === undefined ? {} : { where: site };
  const text = error instanceof Error ? error.message : String(error);
  // The timer of an app has no name, which leaves a space after the handler's kind.
  const place = handler.trimEnd();
  if (error instanceof AmbientError) {
    const { source, instead } = error;
    return {
      sentence: `${node}, in ${place}: ${text}`,
      code: "ambient",
      data: { node, handler, source, instead },
      ...where,
    };
  }
  if (error instanceof TypeError && frozen.test(error.message)) {
    const sentence = `${node} changed data that it had sent, received, written or stated before, in ${place} (${text}); such data is frozen: send a copy`;
    return { sentence, code: "frozen-data", data: { node, handler, error: text }, ...where };
  }
  const named = error instanceof Error ? `${error.name}: ${text}` : text;
  return {
    // Node adds a "Require stack" to the message about a missing package, and the sentence ends with that place anyway.
    sentence: `${node} ${isProcess && place !== "start" ? "died of an uncaught error" : `threw in ${place}`}: ${named.replace(/\nRequire stack:\n.*/s, "").replace(/\n/g, " ")}`,
    code: "handler-threw",
    data: { node, handler, error: named },
    ...where,
  };
}

/** Why a run has no verdict after `error` was thrown into a handler, and the handler caught it. */
export function describeCaughtRefusal(node: string, handler: string, error: AmbientError): string {
  const site = userSite();
  return `${node} caught the error of a refused call${site === undefined ? "" : ` at ${site}`}, in ${handler}, so the code behind it was not tested: ${error.message}`;
}

/** Why a run has no verdict after a handler has used `what`. */
export function describeUnsimulated(
  node: string,
  handler: string,
  what: string,
  advice: string,
  site: string | undefined,
): string {
  return `${node}, in ${handler.trimEnd()}, used ${what}${site === undefined ? "" : ` at ${site}`}, which is not simulated; ${advice}`;
}

/** A handler returned `result`, which is not undefined. */
export function violationFromResult(node: string, handler: string, result: unknown): ContractViolation {
  const value = result === null ? "null" : `${typeof result === "object" ? "an" : "a"} ${typeof result}`;
  return {
    sentence: `${node} returned ${value} from ${handler}; a handler returns nothing, except the response to ctx.rpc. Respond to a client with ctx.reply`,
    code: "handler-returned",
    data: { node, handler, found: `a ${typeof result}` },
  };
}

/** The check for what a handler has left behind: a rejection that nothing awaits, or work after the run. Baselines and scenarios store it. */
export const asyncCheck = "async";

/** Whether the violation came after its run was judged, so that no run of a shrinker or an analysis shows it. */
export function isLate({ check, code }: { readonly check: string; readonly code?: string | undefined }): boolean {
  return check === asyncCheck && code === "async";
}

const late: ContractViolation[] = [];

/** Keeps a violation that happened after its run was judged. */
export function recordLateViolation(violation: ContractViolation): void {
  late.push(violation);
}

/** Returns the violations since the last call that came after their run was judged, from code that was not awaited. */
export function lateViolations(): readonly ContractViolation[] {
  return late.splice(0);
}
