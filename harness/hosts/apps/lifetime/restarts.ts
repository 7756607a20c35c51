/** Decides what follows the exit of a container, in a scenario that tests a service. */

import type { RestartPolicy } from "../../machine/containers.ts";
import { causeOf, silentExit } from "../../machine/crash.ts";
import { printedAt } from "../../machine/printed.ts";
import { describeExit, type Exit } from "../../machine/process.ts";
import { type RecoveryFailure, recoveryFailure } from "../../machine/restart-invariant.ts";
import type { EndedProcess } from "../../machine/supervisor.ts";

/** Docker doubles its wait with each exit, unless the container has run for `resetMs`. */
const backoff = { firstMs: 100, maxMs: 60_000, resetMs: 10_000 } as const;
/** The waits before seedquake repeats a start of its own stay in this range. */
const retry = { minMs: 1_000, maxMs: 8_000 } as const;

/** `why` continues the description of the exit. Without `delayMs`, the container stays down. */
export interface Sequel {
  readonly why: string;
  readonly delayMs?: number;
}

export interface ExitContext {
  /** Whether the process had yet to get through its start. */
  readonly isStarting: boolean;
  /** Whether a service that it may need is unavailable, or has been since its start. */
  readonly missesPeer: boolean;
  /** Whether the stack has been whole since its start, and a fault has then struck another service. */
  readonly hasLaterFault?: boolean;
  /** Says why seedquake restarts it in any case, as after a disk error. */
  readonly excuse?: string | undefined;
}

export class Restarts {
  private count = 0;
  private delayMs = 0;
  /** Whether seedquake has started it at a time at which `docker compose up` might have waited. */
  private isPremature = false;
  private next: "policy" | "retry" | undefined;
  private isDue = false;

  /** The next start follows the last exit, and no fault. */
  onDue(): void {
    this.isDue = true;
  }

  /** A start by seedquake is like `docker start`, which resets the count of restarts. */
  onStart(missesPeer: boolean): void {
    const cause = this.isDue ? this.next : undefined;
    this.isDue = false;
    this.next = undefined;
    if (cause === "policy") return;
    if (cause === undefined) this.delayMs = 0;
    this.count = 0;
    this.isPremature = missesPeer;
  }

  onExit(policy: RestartPolicy, ended: EndedProcess, context: ExitContext): Sequel {
    if (context.hasLaterFault) this.isPremature = false;
    this.backOff(ended.uptimeMs);
    if (this.isRestartedBy(policy, ended)) {
      this.count++;
      this.next = "policy";
      return { why: "and was restarted by its policy", delayMs: this.delayMs };
    }
    const isHindered = context.isStarting && (context.missesPeer || ended.peerError !== undefined);
    const isEarly = this.isPremature || (this.count === 0 && isHindered);
    const excuse = context.excuse ?? (isEarly ? "after a start while another service was unavailable" : undefined);
    if (excuse === undefined) return { why: "and stayed down" };
    this.next = "retry";
    this.delayMs = Math.min(retry.maxMs, Math.max(retry.minMs, this.delayMs));
    return { why: `${excuse}, and only seedquake restarted it`, delayMs: this.delayMs };
  }

  /** Returns the wait that would follow another exit like this one, in ms. It is undefined unless the policy would go on for ever. */
  skip({ maxRestarts }: RestartPolicy, { uptimeMs }: EndedProcess): number | undefined {
    if (this.next !== "policy" || maxRestarts !== undefined) return undefined;
    this.backOff(uptimeMs);
    return this.delayMs;
  }

  private backOff(uptimeMs: number): void {
    const lastMs = uptimeMs >= backoff.resetMs ? 0 : this.delayMs;
    this.delayMs = Math.min(backoff.maxMs, Math.max(backoff.firstMs, 2 * lastMs));
  }

  private isRestartedBy({ after, maxRestarts = Number.POSITIVE_INFINITY }: RestartPolicy, { code }: Exit): boolean {
    return after === "any exit" || (after === "failure" && code !== 0 && this.count < maxRestarts);
  }
}

/**
 * Describes a container that Docker does not start after a reboot, or returns undefined. The engine applies the policy to the exit that
 * it has caused itself at the shutdown, whose `code` is undefined if it had to kill the container.
 */
export function leftDownByReboot({ after, text }: RestartPolicy, code: number | undefined): RecoveryFailure | undefined {
  if (after === "any exit" || (after === "failure" && code !== 0)) return undefined;
  const error = "was not started after the reboot";
  const stop = after === "failure" ? ", and has stopped with code 0" : "";
  return recoveryFailure(error, { sentence: `${error} of its host, because it has ${text}${stop}`, cause: error });
}

/** Describes an exit after which the container stays down. `lastLine`: what it has printed last. */
export function stayingDown(policy: RestartPolicy, exit: Exit, lastLine: string | undefined): RecoveryFailure {
  const quoted = printedAt(exit);
  const printed = quoted === undefined || quoted === silentExit(exit.code) ? lastLine : quoted;
  const output = printed === undefined ? "it printed nothing" : `it last printed: ${printed}`;
  const limit = policy.maxRestarts !== undefined && exit.code !== 0 ? ", and has used up those restarts" : "";
  const error = describeExit(exit);
  return recoveryFailure(error, {
    sentence: `${error} and stays down, because it has ${policy.text}${limit}; ${output}`,
    cause: causeOf(exit),
  });
}
