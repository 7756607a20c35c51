/** Boots an app, and runs it until it is ready for the plan. */

import { minBoot } from "../../../run/servers/shared-boots.ts";
import type { Cluster } from "../../../sim/index.ts";
import { endsWhenReady } from "../../../worlds/purpose.ts";
import { endBoot } from "../../executables/tape/reuse.ts";
import { printing } from "../../machine/printing.ts";
import { endSharedBoot } from "../executables/launch.ts";
import type { StartedApp } from "../hosting.ts";
import { describeServersUp } from "../startup/progress.ts";
import type { RunInput } from "./input.ts";
import type { RunParts } from "./parts.ts";

/** How often a start in which nothing happens is examined, in µs. */
const idleLookUs = 100_000;

export class AppStart {
  /** When the clients were ready, in µs. Undefined if they never were, or if the run does not wait for them. */
  readyAtUs: number | undefined;
  /** When all servers first listened, in µs. */
  listeningAtUs: number | undefined;
  /** The work of a boot that other runs could share, in µs. */
  reusableBootUs: number | undefined;
  private readonly input: RunInput;
  private readonly parts: RunParts;

  constructor(input: RunInput, parts: RunParts) {
    this.input = input;
    this.parts = parts;
  }

  /** Whether the run waits for clients that are not ready yet, or have never become ready. */
  get isPending(): boolean {
    return this.parts.app?.waits === true && this.readyAtUs === undefined;
  }

  /** Returns false if a scan has ended the run. What is planned for an earlier time begins when this returns. */
  boot(): boolean {
    const { purpose, options, urlScan } = this.input;
    const { run, app, status, stacks } = this.parts;
    if (stacks !== undefined) stacks.isPaused = options.reuses === "boot";
    run.boot();
    const onPortScan = purpose.kind === "measure" ? purpose.onPortScan : undefined;
    if (onPortScan !== undefined && status?.watchStart(onPortScan) === false) return false;
    if (urlScan !== undefined && app?.status?.watchUrls(urlScan) === false) return false;
    if (app !== undefined) this.awaitReadiness(app);
    this.endBoot();
    if (stacks !== undefined) stacks.isPaused = false;
    return true;
  }

  /** After the faults of a run in which the cluster forms. A crash may keep it from forming, which is not a violation, but its servers must start. */
  finishForming(): void {
    const { cluster, app, recovery } = this.parts;
    const { readiness } = app!;
    cluster.runWhile(readiness.longestStartMs * 1_000, () => !readiness.areClientsReady);
    this.readyAtUs = cluster.nowUs;
    recovery.awaitStarts();
  }

  private awaitReadiness(app: StartedApp): void {
    const { plan, seed, purpose } = this.input;
    const { cluster } = this.parts;
    app.awaitTest?.();
    if (purpose.kind === "form") {
      app.readiness.mayFail = true;
      app.devices?.release(plan);
      runUntilReady(cluster, { readiness: app.readiness, waits: false }, () => app.readiness.backoff?.reset());
    } else if (app.commands !== undefined) this.readyAtUs = app.commands.start(plan, seed);
    else if (app.devices !== undefined) this.readyAtUs = app.devices.start(plan);
    else if (app.waits || endsWhenReady(purpose)) this.readyAtUs = runUntilReady(cluster, app, () => this.onListening(app));
  }

  private onListening({ readiness }: StartedApp): void {
    if (this.listeningAtUs !== undefined) return;
    this.listeningAtUs = this.parts.cluster.nowUs;
    readiness.backoff?.reset();
  }

  /** Ends the part of the run that executables may share with other runs. */
  private endBoot(): void {
    const { plan, options } = this.input;
    const { cluster, activity } = this.parts;
    if (this.readyAtUs !== undefined && activity?.fitsTape === true) this.reusableBootUs = activity.result(cluster.events).workUs;
    if (plan.bootSeed !== undefined) endSharedBoot();
    // A dry run cannot know yet whether seeds will share its boot.
    else if (options.reuses === "boot") endBoot((this.reusableBootUs ?? 0) >= minBoot.workUs);
  }
}

/** Returns the time at which the app was ready, or undefined if it never was. Where the run waits, a client ends it if the app takes too long. */
function runUntilReady(
  cluster: Cluster,
  { readiness, waits }: Pick<StartedApp, "readiness" | "waits">,
  onListening?: () => void,
): number | undefined {
  let shownUp = -1;
  let { deaf } = readiness;
  const lastUs = (waits ? 4 : 1) * readiness.longestStartMs * 1_000;
  for (let atUs = 0; atUs <= lastUs; atUs += 1_000) {
    const up = readiness.countUp(deaf);
    if (up > shownUp) printing.onStage(describeServersUp(up, readiness.awaitedCount));
    shownUp = Math.max(shownUp, up);
    const { events } = cluster;
    cluster.runUntil(atUs);
    if (cluster.stop !== undefined) break;
    // Clients that back off leave most milliseconds empty, and they get ready only in an event.
    const isEmpty = waits && readiness.backoff !== undefined && cluster.events === events;
    if (isEmpty && atUs % idleLookUs !== 0) continue;
    deaf = readiness.deaf;
    if (deaf.length === 0) onListening?.();
    if (waits ? readiness.areClientsReady : deaf.length === 0) {
      printing.onStage("the app is ready, and the clients have begun");
      return atUs;
    }
  }
  return undefined;
}
