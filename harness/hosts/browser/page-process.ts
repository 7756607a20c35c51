/** A page as the process of a tab's machine, from its load to its end. It neither exits when it is idle, nor dies of an error. */

import type { Version } from "../../sim/model/rollout.ts";
import type { TcpStack } from "../machine/network/tcp.ts";
import type { MachineOptions } from "../machine/options.ts";
import type { ProcessHost } from "../machine/process.ts";
import { endRun } from "../nodejs/builtins/refused.ts";
import type { Runtime } from "../nodejs/modules/loader.ts";
import { type NodeMachineOptions, NodeProcess } from "../nodejs/node-process.ts";
import type { BundledProgram } from "../nodejs/program.ts";
import type { BrowserRun } from "./browser-run.ts";
import { runBundle } from "./bundle/run.ts";
import { describeLoss } from "./disk.ts";
import { serveFilesOf } from "./network/site-files.ts";
import { describeThrown } from "./page-errors.ts";
import { PageLoad } from "./page-load.ts";
import type { Departure } from "./profile.ts";
import type { TabEnding } from "./tab.ts";
import { tcpWith } from "./tcp.ts";
import { openWindow, type PageWindow } from "./window.ts";
import { WorkerProcess } from "./workers/process.ts";
import type { WorkerThread } from "./workers/thread.ts";
import type { TabThreads } from "./workers/threads.ts";

export interface PageOptions extends NodeMachineOptions {
  readonly program: BundledProgram;
  /** The page's address, which decides its origin. */
  readonly url: string;
  /** Those without which the run has no verdict. */
  readonly neededVariables: readonly string[];
  readonly version: Version;
}

/** How long tasks go on after `beforeunload` or `location.reload()`, in ms. Chromium always finished a short transaction in that time. */
const noticeMs = { min: 30, max: 60 };
/** How long a closed tab may still work on its transactions, in ms. Chromium usually kept a write in `pagehide` then, but never at a reload. */
const maxLingerMs = 3;
/** How long `location.reload()` leaves the tab empty, in ms. */
const reloadMs = 20;

/** The options of the machine of a tab. */
export function withPage(run: BrowserRun, options: PageOptions): MachineOptions<PageProcess> {
  let current: PageProcess | undefined;
  let threads: TabThreads | undefined;
  return {
    ...options,
    threads: () => threads,
    launch(machine) {
      ({ threads } = run.placeOf(machine.id).slot);
      threads.machine = machine;
      threads.launch = (resident) => new WorkerProcess(machine, resident as WorkerThread);
      current = new PageProcess(run, machine, options);
      return current;
    },
    restartDelayMs: reloadMs,
    onPowerCut() {
      threads?.cutPower();
      current?.end("kill", true);
    },
    supervisor({ wasTerminating }, { ctx }) {
      if (wasTerminating) return "restart";
      // Invariants learn from an exit that the page no longer holds what it has stated.
      ctx.exited({ code: 0 });
      ctx.noteLife("left");
      return "restart";
    },
  };
}

export class PageProcess extends NodeProcess {
  override readonly tcp: TcpStack;
  private readonly run: BrowserRun;
  private readonly load: PageLoad;
  private window: PageWindow | undefined;
  private ending: TabEnding = "kill";

  constructor(run: BrowserRun, machine: ProcessHost, options: PageOptions) {
    const { program } = options;
    super(machine, { ...options, program: { ...program, start: ([runtime]) => this.evaluate(options, runtime as Runtime) } });
    this.run = run;
    this.load = new PageLoad(run, machine, this.app, new URL(options.url));
    const { threads } = this.load.slot;
    // The connection of a beacon outlives its page.
    this.tcp = tcpWith(machine.tcp, (call) =>
      threads.isHolding && !this.isDead ? threads.hold(() => this.isDead || this.deliver(call)) : call(),
    );
  }

  override get nextMs(): number | undefined {
    return this.load.slot.threads.ignoresPausedTasks ? undefined : super.nextMs;
  }

  /** An unloaded page has no state to inspect, although its tab may still finish transactions. */
  override get node(): NodeProcess["node"] {
    return this.load.isUnloaded ? undefined : super.node;
  }

  override now(): number {
    return super.now() + this.run.clockOffsetMs(this.id);
  }

  override runDue(): boolean {
    const { load } = this;
    load.emptyInbox();
    return !load.slot.threads.mustYield && super.runDue();
  }

  override exitIfIdle(): void {}

  override terminate(): boolean {
    this.leave(this.load.slot.departure ?? { how: "reload" }, false);
    return true;
  }

  override kill(): void {
    this.end(this.ending, false);
  }

  end(how: TabEnding, isPowerCut: boolean): void {
    if (this.isDead) return;
    super.kill();
    this.load.end(how, isPowerCut);
  }

  /** Runs the page's modules with the globals of a window. Those of Node.js remain for the simulation's own use. */
  private evaluate({ program, version, neededVariables }: PageOptions, node: Runtime): unknown {
    const { load } = this;
    const { slot } = load;
    load.site = program.code();
    const { baseUrl } = load.site.packed.document ?? {};
    if (baseUrl !== undefined) load.baseUrl = new URL(baseUrl);
    this.requireVariables(neededVariables);
    this.run.deployment.noteLoad(load.url, load.machine.ctx.role, version, load.site);
    this.run.deployment.noteVariables(load.id, load.site, this.app.env);
    serveFilesOf(this.app, load.site, this.run.deployment);
    slot.load = load;
    load.profile.isDown = false;
    slot.departure = undefined;
    const window = this.open(node);
    this.window = window;
    load.machine.ctx.noteLife(load.isHidden ? "hidden" : "shown");
    const run = (): unknown => this.runScript(window, version);
    return load.navigation === undefined ? run() : load.navigation.then(run);
  }

  private requireVariables(names: readonly string[]): void {
    const missing = names.filter((name) => this.app.env[name] === undefined).join(", ");
    if (missing === "") return;
    const advice = "give each a value in the role's `env`, or run `vite build --sourcemap` and name its output in `page`";
    endRun(
      this.app,
      `the page uses variables from Vite's configuration, whose values seedquake does not take: ${missing}; ${advice}`,
    );
  }

  /** An error here is not the page's. As a crash, it would make the tab load again and again. */
  private open(node: Runtime): PageWindow {
    try {
      return openWindow(this.load, node, () => this.leave({ how: "reload" }, true));
    } catch (error) {
      const advice = "unless a page has changed a built-in class, which all tabs share, this is a bug in seedquake";
      endRun(this.app, `the simulated browser cannot open a window: ${describeThrown(error)}; ${advice}`);
    }
  }

  private runScript(window: PageWindow, version: Version): unknown {
    const { load } = this;
    const { slot } = load;
    const hasVersions = this.run.cluster.versions !== undefined;
    const what = hasVersions ? `the ${version} version of the page` : "the page";
    load.state("page-load", () => ({
      text: `loads ${what}${slot.isOpen ? " again" : ""}${load.isHidden ? ", hidden" : ""}`,
      ...(hasVersions && { version }),
    }));
    this.stateLoss();
    slot.isOpen = true;
    window.finishLoading();
    window.parseHtml();
    return runBundle(load.site!, window.scriptHost);
  }

  /** No tab runs when a browser loses its writes, so the first one that loads afterwards states that. */
  private stateLoss(): void {
    const { load } = this;
    const { loss, name } = load.profile;
    if (loss === undefined) return;
    load.profile.loss = undefined;
    const cause = loss.cause === "kill" ? "was killed" : "lost power";
    load.state("storage-loss", () => ({
      text: `finds that the browser of ${name} ${cause} before it had saved ${describeLoss(loss.writes)}`,
    }));
  }

  /**
   * Fires `beforeunload`, and later the events of unloading. A page without a listener for the former cannot tell when the person pressed the
   * key, so it unloads at once, and a reload can be aimed between two of its tasks.
   */
  private leave(departure: Departure, isByScript: boolean): void {
    const { load, app, window } = this;
    if (load.isLeaving) return;
    load.isLeaving = true;
    const isWarned = isByScript || window?.hasListener("beforeunload") === true;
    const share = departure.isTimed ? 1 : load.random();
    const unload = (): void => this.unload(departure, share);
    if (isByScript) load.post("page", () => window?.fire("beforeunload"));
    else if (isWarned) app.act(() => window?.fire("beforeunload"));
    if (isWarned || departure.isTimed) app.loop.after(noticeMs.min + share * (noticeMs.max - noticeMs.min), unload);
    // An operation that is on its way must not arrive after `pagehide`, while the tab lingers.
    else if (departure.how === "close") app.loop.after(1, unload);
    else unload();
  }

  private unload(departure: Departure, share: number): void {
    const { load, app, window } = this;
    // A tab may be closed while it reloads itself.
    const { how } = load.slot.departure ?? departure;
    load.state("page-unload", () => ({ text: how === "close" ? "is closed" : "is reloaded", ending: how }));
    app.act(() => window?.fire("pagehide"));
    app.act(() => load.setHidden(true));
    app.act(() => window?.fire("unload"));
    app.act(() => window?.closeSockets());
    load.isUnloaded = true;
    const exit = (): void => {
      this.ending = how;
      load.machine.exited(this, { code: 0 });
    };
    if (how === "close") app.loop.after(share * maxLingerMs, exit);
    else exit();
  }
}
