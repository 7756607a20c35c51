/**
 * The life cycle of the service workers of one scope, after the algorithms of the Service Workers specification.
 *
 * A new version *installs*, then *waits*, and then becomes the *active* one, which controls the pages that load from then on. It waits as long
 * as the active version controls a page or handles an event. With `skipWaiting` it waits only for the events, and takes over the pages.
 *
 * For example, two tabs have version 1. After a deployment, one is reloaded. It is a new page, but version 1 still handles its requests, and
 * version 2 installs and waits. Reloading both tabs changes nothing, since a page and its successor overlap. Closing both activates version 2.
 */

import { notice } from "../../../nodejs/diagnostics/notices.ts";
import type { WorkerScope } from "../load.ts";
import type { WorkerScript } from "../scripts.ts";
import { serviceEvents } from "./events.ts";
import { BackgroundSync } from "./sync.ts";
import { type Browser, type ScriptChoice, ServiceVersion } from "./version.ts";

export type Place = "installing" | "waiting" | "active";

/** Gets the message of a TypeError, or nothing after a success. */
export type Settle = (error?: string) => void;

/** A page or worker that is told of each change. */
export interface Observer {
  onState(version: ServiceVersion): void;
  onPlace(registration: Registration, place: Place): void;
  onUpdateFound(registration: Registration): void;
}

/** What a registration needs from `OriginWorkers`. */
interface Registry extends Browser {
  readonly views: Iterable<Observer>;
  readonly registrations: Map<string, Registration>;
  readonly clients: Iterable<{ checkReady(): void }>;
  readonly afterRestart: (() => void)[];
  clientsOf(registration: Registration): { setController(version: ServiceVersion): void }[];
  update(registration: Registration, settle: Settle): void;
  globalsOf(registration: Registration, version: ServiceVersion, scope: WorkerScope): Record<string, unknown>;
}

/** Chromium looks for a new script about this long after a page has loaded, in ms. */
const updateDelayMs = 1_000;

export class Registration {
  readonly origin: Registry;
  /** It applies to the URLs that begin with this. */
  readonly scope: string;
  readonly sync: BackgroundSync = new BackgroundSync(this);
  installing: ServiceVersion | undefined;
  waiting: ServiceVersion | undefined;
  active: ServiceVersion | undefined;
  private isUpdateDue = false;

  constructor(origin: Registry, scope: string) {
    this.origin = origin;
    this.scope = scope;
  }

  get newest(): ServiceVersion | undefined {
    return this.installing ?? this.waiting ?? this.active;
  }

  get isRegistered(): boolean {
    return this.origin.registrations.get(this.scope) === this;
  }

  globalsOf(version: ServiceVersion, scope: WorkerScope): Record<string, unknown> {
    return this.origin.globalsOf(this, version, scope);
  }

  /** Installs the script unless it is that of the newest version. `finish` lets the next job of this scope begin. */
  update(choice: ScriptChoice, script: WorkerScript, settle: Settle, finish: () => void): void {
    const { newest } = this;
    if (newest?.choice.url.href === choice.url.href && newest.choice.type === choice.type && newest.isSameAs(script)) {
      settle();
      finish();
      return;
    }
    const version = new ServiceVersion(this, choice, script);
    version.evaluate((hasRun) => {
      if (hasRun) this.install(version, settle, finish);
      else {
        settle("ServiceWorker script evaluation failed");
        this.discard(version, finish);
      }
    });
  }

  /** A page in its scope has loaded. */
  updateSoon(): void {
    if (this.isUpdateDue) return;
    this.isUpdateDue = true;
    this.origin.later(() => {
      this.isUpdateDue = false;
      this.origin.update(this, () => {});
    }, updateDelayMs);
  }

  /** Does what has waited for pages or events to end. */
  advance(): void {
    const { origin, waiting, active } = this;
    if (origin.profile.isDown || active?.isBusy === true) return;
    const isUsed = origin.clientsOf(this).length > 0;
    if (!this.isRegistered) {
      if (!isUsed) this.clear();
    } else if (waiting !== undefined && active?.state !== "activating" && (!isUsed || waiting.skipsWaiting))
      this.activate(waiting);
  }

  private put(place: Place, version: ServiceVersion | undefined): void {
    this[place] = version;
    for (const view of this.origin.views) view.onPlace(this, place);
  }

  private install(version: ServiceVersion, settle: Settle, finish: () => void): void {
    this.put("installing", version);
    version.setState("installing");
    settle();
    for (const view of this.origin.views) view.onUpdateFound(this);
    version.fire({
      describe: () => "the event install",
      create: () => new serviceEvents.InstallEvent("install"),
      consequence: ", so the browser discards it",
      onRejection: (reason) =>
        notice("possible-cause", `the service worker ${version.choice.url.pathname} has failed to install: ${reason}`),
      onEnd: (outcome) => {
        if (outcome !== "fulfilled" || this.installing !== version) {
          this.discard(version, finish);
          return;
        }
        const replaced = this.waiting;
        this.put("installing", undefined);
        this.put("waiting", version);
        replaced?.setState("redundant");
        version.setState("installed");
        // The next job sees it as the active version, if it need not wait.
        this.advance();
        finish();
      },
    });
  }

  private discard(version: ServiceVersion, finish: () => void): void {
    if (this.installing === version) this.put("installing", undefined);
    version.setState("redundant");
    if (this.newest === undefined && this.isRegistered) this.origin.registrations.delete(this.scope);
    finish();
  }

  private activate(version: ServiceVersion): void {
    const { origin, active: replaced } = this;
    const clients = origin.clientsOf(this);
    replaced?.setState("redundant");
    this.put("waiting", undefined);
    this.put("active", version);
    version.setState("activating");
    for (const client of clients) client.setController(version);
    for (const client of origin.clients) client.checkReady();
    this.fireActivate(version);
  }

  /** A version becomes active even if this event fails. Only a browser that has ended during it fires it again. */
  private fireActivate(version: ServiceVersion): void {
    const { origin } = this;
    version.fire({
      describe: () => "the event activate",
      create: () => new serviceEvents.ExtendableEvent("activate"),
      onEnd: (outcome) => {
        if (version.state !== "activating") return;
        if (outcome === "interrupted" && origin.profile.isDown) origin.afterRestart.push(() => this.fireActivate(version));
        else version.setState("activated");
      },
    });
  }

  private clear(): void {
    for (const place of ["installing", "waiting", "active"] as const) {
      const version = this[place];
      if (version === undefined) continue;
      this.put(place, undefined);
      version.setState("redundant");
    }
  }
}
