/**
 * One version of a service worker's script, as the browser runs it.
 *
 * A version outlives its threads. The browser starts one for an event, stops it 30 s after the last event has ended, and starts another for the
 * next event. So all that the script keeps in variables is lost in between. An event whose thread ends is *interrupted*.
 */

import { hasListener } from "../../apis/events.ts";
import { importedScriptAt } from "../../network/site-files.ts";
import { describeThrown } from "../../page-errors.ts";
import type { PageLoad } from "../../page-load.ts";
import type { WorkerScope } from "../load.ts";
import type { WorkerScript } from "../scripts.ts";
import { WorkerThread } from "../thread.ts";
import { dispatchExtendable, type Rejection } from "./events.ts";

export type WorkerState = "parsed" | "installing" | "installed" | "activating" | "activated" | "redundant";
/** "failed-start": the script has thrown, so the event was not fired. */
export type Outcome = "fulfilled" | "rejected" | "interrupted" | "failed-start";

export interface ScriptChoice {
  readonly url: URL;
  readonly type: "classic" | "module";
}

/** An event that the browser wants to fire. */
export interface Delivery {
  /** For stories: "the request POST /items". */
  describe(): string;
  /** Called in the worker. */
  create(scope: WorkerScope): Event;
  afterDispatch?(scope: WorkerScope, event: Event): void;
  /** What follows if it is rejected, as the end of a sentence. */
  readonly consequence?: string;
  /** Called in the worker, with the first line of the reason. */
  onRejection?(reason: string): void;
  /** If set, the event counts as interrupted after so many ms, and the worker goes on. */
  readonly timeoutMs?: number;
  /** Called in the browser. */
  onEnd?(outcome: Outcome): void;
}

/** What a version and its syncs need from the browser: see `OriginWorkers`. */
export interface Browser extends Pick<PageLoad, "run" | "profile" | "nowUs" | "isOnline" | "hopMs"> {
  readonly host: PageLoad;
  readonly views: Iterable<{ onState(version: ServiceVersion): void }>;
  later(work: () => void, delayMs?: number): void;
}

/** The registration of a version. */
export interface Owner {
  readonly origin: Browser;
  globalsOf(version: ServiceVersion, scope: WorkerScope): Record<string, unknown>;
  advance(): void;
  updateSoon(): void;
}

const idleMs = 30_000;
/** Chromium stops a worker one of whose events takes this long. */
const maxEventMs = 300_000;

export class ServiceVersion {
  readonly registration: Owner;
  readonly choice: ScriptChoice;
  readonly script: WorkerScript;
  state: WorkerState = "parsed";
  skipsWaiting = false;
  /** Whether its script listened for `fetch` when it first ran. If not, requests pass it by. */
  handlesFetch = false;
  thread: WorkerThread | undefined;
  /** What ends each unfinished event. */
  private readonly events = new Set<(outcome: Outcome) => void>();
  /** The number of responses whose bodies it is still sending. */
  private streams = 0;
  /** It changes with each event, which outdates the timer of idleness. */
  private activity = 0;
  private readonly afterActivation: (() => void)[] = [];

  constructor(registration: Owner, choice: ScriptChoice, script: WorkerScript) {
    this.registration = registration;
    this.choice = choice;
    this.script = script;
  }

  get isBusy(): boolean {
    return this.events.size > 0;
  }

  /** Whether another script has the same code, also in the scripts that this one has imported. */
  isSameAs({ hash, site }: WorkerScript): boolean {
    const isSame = (path: string): boolean =>
      importedScriptAt(this.script.site, path)?.hash === importedScriptAt(site, path)?.hash;
    const { deployment } = this.registration.origin.run;
    const paths = [...this.script.imported].map((url) => deployment.withoutHash(new URL(url)).pathname);
    return hash === this.script.hash && paths.every(isSame);
  }

  setState(state: WorkerState): void {
    this.state = state;
    for (const view of this.registration.origin.views) view.onState(this);
    if (state === "redundant") this.thread?.end("redundant");
    if (state === "activated" || state === "redundant") for (const work of this.afterActivation.splice(0)) work();
  }

  /** Runs its script for the first time. `onEnd` is called in the browser, with whether the script has run without an error. */
  evaluate(onEnd: (hasRun: boolean) => void): void {
    const end = this.track((outcome) => onEnd(outcome === "fulfilled"));
    this.start().post(({ global }) => {
      this.handlesFetch = hasListener(global, "fetch");
      end("fulfilled");
    });
  }

  /** Navigations and syncs wait until the event `activate` has ended. */
  whenActivated(work: () => void): void {
    if (this.state === "activating") this.afterActivation.push(work);
    else work();
  }

  /** Starts the worker if it does not run. */
  fire(delivery: Delivery): void {
    const { origin } = this.registration;
    if (this.state === "redundant" || origin.profile.isDown) {
      origin.later(() => delivery.onEnd?.("interrupted"));
      return;
    }
    const thread = this.thread ?? this.start();
    const end = this.track((outcome) => delivery.onEnd?.(outcome));
    const timeOut = (): void => (delivery.timeoutMs === undefined ? thread.end("timeout") : end("interrupted"));
    origin.later(() => this.events.has(end) && timeOut(), delivery.timeoutMs ?? maxEventMs);
    thread.post((scope) => this.dispatch(scope, delivery, end), origin.hopMs());
  }

  /** The worker does not count as idle until the result is called. */
  keepRunning(): () => void {
    const { thread } = this;
    this.streams++;
    return () => {
      if (this.thread !== thread) return;
      this.streams--;
      this.watchIdleness();
    };
  }

  private dispatch(scope: WorkerScope, delivery: Delivery, end: (outcome: Outcome) => void): void {
    const { load } = scope;
    const event = delivery.create(scope);
    const data = { worker: load.worker!.label, type: event.type };
    load.state("service-worker-event", () => ({ text: `gets ${delivery.describe()}`, subject: event.type }), data);
    const onEnd = (rejection: Rejection): void => {
      if (rejection !== undefined) {
        const reason = describeThrown(rejection.reason);
        const text = (): string => `fails to handle ${delivery.describe()} (${reason})${delivery.consequence ?? ""}`;
        load.state("service-worker-failure", () => ({ text: text() }), data);
        delivery.onRejection?.(reason);
      }
      end(rejection === undefined ? "fulfilled" : "rejected");
    };
    dispatchExtendable(scope, event, () => delivery.afterDispatch?.(scope, event), onEnd);
  }

  /** Counts an event as unfinished until the result is called, or the thread ends. */
  private track(onEnd: (outcome: Outcome) => void): (outcome: Outcome) => void {
    const { registration } = this;
    const end = (outcome: Outcome): void => {
      if (!this.events.delete(end)) return;
      this.watchIdleness();
      registration.origin.later(() => {
        onEnd(outcome);
        registration.advance();
      });
    };
    this.events.add(end);
    this.activity++;
    return end;
  }

  private watchIdleness(): void {
    const isIdle = (): boolean => !this.isBusy && this.streams === 0;
    const activity = ++this.activity;
    if (isIdle())
      this.registration.origin.later(() => activity === this.activity && isIdle() && this.thread?.end("stop"), idleMs);
  }

  private start(): WorkerThread {
    const { origin } = this.registration;
    const thread: WorkerThread = new WorkerThread(origin.host, {
      ...this.choice,
      kind: "service",
      name: "",
      script: this.script,
      events: ["install", "activate", "fetch", "message", "messageerror", "sync"],
      globals: (scope) => this.registration.globalsOf(this, scope),
      isInstalled: () => this.state !== "parsed" && this.state !== "installing",
      onEvaluated: (failure) => failure && thread.end("failure"),
    });
    thread.onEnd.push((how) => {
      this.thread = undefined;
      this.streams = 0;
      for (const end of [...this.events]) end(how === "failure" ? "failed-start" : "interrupted");
    });
    this.thread = thread;
    return thread;
  }
}
