/** Sends and follows requests at the gate: the test's own, and those of attempts. */

import { DatabaseGate, type GateSite } from "../../../hosts/live/gate/gate.ts";
import type { GateNews, Quiet, StatementNews } from "../../../hosts/live/gate/messages.ts";
import { RequestTracker } from "../../../hosts/live/gate/tracker.ts";
import { cpuMsOf, familyOf, watchThreads } from "../../../hosts/live/supervisor/family.ts";

/** An app that is never quiet is given this long. */
const maxSettleMs = 2_000;

/** The system's monotonic clock, which the agents read too. */
export const monotonicMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;

export class Traffic {
  readonly gate: DatabaseGate;
  readonly tracker = new RequestTracker();
  /** The process whose request is watched. Undefined between requests, when nothing is recorded. */
  pid: number | undefined;
  /** The statements since `clear`, each with the time at which it finished. */
  statements: (StatementNews & { readonly atMs: number })[] = [];
  background: Quiet["background"] | undefined;
  onSchemaChange: () => void = () => {};
  private wake: () => void = () => {};

  constructor(isAccepting: GateSite["isAccepting"]) {
    this.gate = new DatabaseGate({
      isAccepting,
      timings: { pausesMs: {}, lagsMs: {} },
      tell: (event) => this.handle(event),
      processes: {
        isRunnable: watchThreads(() => (this.pid === undefined ? [] : familyOf(this.pid))),
        cpuMs: () => (this.pid === undefined ? 0 : cpuMsOf(this.pid)),
      },
      reportsAll: true,
    });
  }

  clear(): void {
    this.statements = [];
    this.tracker.activities.all.clear();
  }

  /** Returns when the app has finished the work of the requests that have ended. */
  settle(): Promise<void> {
    return this.gate.obey({ kind: "await-quiet", maxMs: maxSettleMs });
  }

  /** Returns at the next event of the gate or call of `notify`, or after this time. */
  nextEvent(maxMs: number): Promise<void> {
    return new Promise((done) => {
      const timer = setTimeout(done, maxMs);
      this.wake = () => {
        clearTimeout(timer);
        done();
      };
    });
  }

  notify(): void {
    this.wake();
  }

  private handle(event: GateNews | StatementNews): void {
    if (event.kind === "answer") this.background = (event.value as Quiet).background;
    if (event.kind === "statement") {
      if (/^(?:CREATE|ALTER|DROP|GRANT|REVOKE|DO)$/.test(event.statement.verb)) this.onSchemaChange();
      if (this.pid === undefined) {
        // It may begin a transaction that a request goes on with.
        this.tracker.activities.stepOf(event.statement, event.node);
        return;
      }
      this.statements.push({ ...event, atMs: monotonicMs() });
    }
    if (this.tracker.handle(event)) this.wake();
  }
}
