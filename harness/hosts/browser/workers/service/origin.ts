/**
 * What the browser of a profile knows of the service workers of one origin: their registrations, and the pages that they may control.
 *
 * This is the part of Chromium's main process. It belongs to no tab, and runs no code of the app. Pages and workers call it directly, and it
 * reaches them only through tasks: see `View`.
 */

import { createHash } from "node:crypto";
import type { Message } from "../../apis/ports.ts";
import type { BrowserRun } from "../../browser-run.ts";
import { siteScriptAt } from "../../network/site-files.ts";
import type { PageLoad } from "../../page-load.ts";
import type { Profile } from "../../profile.ts";
import type { WorkerScope } from "../load.ts";
import { findScript, requireSameVariables, type WorkerScript } from "../scripts.ts";
import { type Observer, Registration, type Settle } from "./registration.ts";
import type { ScriptChoice, ServiceVersion } from "./version.ts";

/** The `navigator.serviceWorker` of a page, as the browser reaches it. */
interface PageLink {
  readonly container: EventTarget;
  onController(): void;
  checkReady(): void;
  onMessage(from: ServiceVersion, message: Message): void;
}

/** A page, or a dedicated or shared worker. */
export class Client {
  readonly load: PageLoad;
  controller: ServiceVersion | undefined;
  /** Set when a page uses `navigator.serviceWorker`. */
  link: PageLink | undefined;
  /** Set while a page waits for the response to its navigation. Workers do not see it before that. */
  afterNavigation: (() => void)[] | undefined;
  private readonly number: number;

  constructor(load: PageLoad, number: number) {
    this.load = load;
    this.number = number;
  }

  get id(): string {
    const hex = createHash("md5").update(`${this.load.run.seed} ${this.load.profile.name} ${this.number}`).digest("hex");
    return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
  }

  setController(version: ServiceVersion): void {
    const { load } = this;
    this.controller = version;
    const text = `is now controlled by the service worker ${version.choice.url.pathname}`;
    load.post("message", () => load.state("controller-change", () => ({ text })));
    this.link?.onController();
  }

  checkReady(): void {
    this.link?.checkReady();
  }
}

export class OriginWorkers {
  readonly run: BrowserRun;
  readonly profile: Profile;
  /** By scope. */
  readonly registrations = new Map<string, Registration>();
  /** Oldest first. A page that is being reloaded stays here until its successor has loaded. */
  readonly clients = new Set<Client>();
  readonly views = new Set<Observer>();
  /** What waits for a browser that has crashed to start again. */
  readonly afterRestart: (() => void)[] = [];
  readonly globalsOf: (registration: Registration, version: ServiceVersion, scope: WorkerScope) => Record<string, unknown>;
  private lastPage: PageLoad;
  private count = 0;
  /** By scope. The first one is running. */
  private readonly jobs = new Map<string, (() => void)[]>();

  constructor(first: PageLoad, globalsOf: OriginWorkers["globalsOf"]) {
    this.run = first.run;
    this.profile = first.profile;
    this.lastPage = first;
    this.globalsOf = globalsOf;
    this.profile.onNetwork.push(() => this.registrations.size > 0 && this.later(() => this.fireSyncs()));
  }

  get nowUs(): number {
    return this.run.cluster.nowUs;
  }

  get isOnline(): boolean {
    return this.profile.slots.every(({ offlineBy }) => offlineBy.size === 0);
  }

  get pages(): Client[] {
    return [...this.clients].filter(({ load }) => load.worker === undefined && load.isAlive);
  }

  /** The page beside which a worker starts. The machine of a paused tab may be halted. */
  get host(): PageLoad {
    const { pages, run } = this;
    const isAwake = ({ load }: Client): boolean => load.slot.threads.worksDuringPause || !run.cluster.isPaused(load.id);
    return (pages.findLast(isAwake) ?? pages.at(-1))?.load ?? this.lastPage;
  }

  hopMs(): number {
    return this.lastPage.hopMs();
  }

  /** Does `work` in the browser, outside any tab. */
  later(work: () => void, delayMs = this.hopMs()): void {
    this.run.cluster.at(this.nowUs + Math.round(delayMs * 1_000), work);
  }

  /** The registration with the longest scope that applies to a URL. */
  match({ href }: URL): Registration | undefined {
    const fitting = [...this.registrations.values()].filter(({ scope }) => href.startsWith(scope));
    return fitting.sort((a, b) => b.scope.length - a.scope.length)[0];
  }

  clientsOf(registration: Registration): Client[] {
    return [...this.clients].filter(({ controller }) => controller?.registration === registration);
  }

  /** Call it before the script of a page or worker runs. */
  addClient(load: PageLoad): Client {
    const client = new Client(load, this.count++);
    if (load.worker === undefined) this.onPageLoad(load);
    client.controller = this.match(load.url)?.active;
    this.clients.add(client);
    load.onEnd.push((how) => how === "reload" || this.removeClient(client));
    if (load.worker !== undefined) return client;
    load.onEnd.push((how) => how === "kill" && this.onCrash(load));
    for (const other of this.clients) if (other.load.slot === load.slot && !other.load.isAlive) this.removeClient(other);
    client.controller?.registration.updateSoon();
    return client;
  }

  /** `from`: the page that asks. Ends the run if the site has no such script. */
  register(
    from: PageLoad,
    scope: string,
    choice: ScriptChoice,
    settle: (registration: Registration, error?: string) => void,
  ): void {
    requireSameVariables(from, choice.url);
    const script = this.served(choice.url) ?? findScript(from, choice.url);
    this.enqueue(scope, (finish) => {
      const registration = this.registrations.get(scope) ?? new Registration(this, scope);
      const known = registration.newest?.choice;
      this.registrations.set(scope, registration);
      if (known?.url.href !== choice.url.href || known.type !== choice.type)
        registration.update(choice, script, (error) => settle(registration, error), finish);
      else {
        settle(registration);
        finish();
      }
    });
  }

  update(registration: Registration, settle: Settle): void {
    this.enqueue(registration.scope, (finish) => {
      const newest = registration.isRegistered ? registration.newest : undefined;
      const script = newest && this.isOnline ? this.updateOf(newest) : undefined;
      if (script !== undefined) registration.update(newest!.choice, script, settle, finish);
      else {
        settle(newest === undefined ? "Not found" : "An unknown error occurred when fetching the script.");
        finish();
      }
    });
  }

  unregister(scope: string, settle: (wasRegistered: boolean) => void): void {
    this.enqueue(scope, (finish) => {
      const registration = this.registrations.get(scope);
      settle(this.registrations.delete(scope));
      registration?.advance();
      finish();
    });
  }

  private onPageLoad(load: PageLoad): void {
    this.lastPage = load;
    if (this.registrations.size === 0) return;
    for (const work of this.afterRestart.splice(0)) work();
    for (const registration of this.registrations.values()) registration.advance();
    this.fireSyncs();
  }

  /** Chromium sometimes runs a service worker in the process of a page, and then loses both. */
  private onCrash(page: PageLoad): void {
    for (const worker of [...this.profile.workers])
      if (worker.kind === "service" && worker.slot === page.slot && page.random() < 0.5) worker.end("kill");
  }

  private removeClient(client: Client): void {
    const registration = client.controller?.registration;
    this.clients.delete(client);
    if (registration !== undefined) this.later(() => registration.advance());
  }

  private fireSyncs(): void {
    for (const { sync } of this.registrations.values()) sync.fireDue();
  }

  /** What an update finds. The script at a URL with a hash never changes, but the scripts that it imports may. */
  private updateOf({ choice: { url }, script }: ServiceVersion): WorkerScript | undefined {
    const latest = this.served(url);
    const hasHash = this.run.deployment.withoutHash(url) !== url;
    return hasHash && latest?.hash !== script.hash ? script : latest;
  }

  /**
   * The script that the site has at this URL now, whatever the version of the page that asks. The hash in the URL is ignored, because a
   * simulated tab can load the old version again, which would bring the old worker back.
   */
  private served(given: URL): WorkerScript | undefined {
    const url = this.run.deployment.withoutHash(given);
    const served = this.run.deployment.findLatest(url, siteScriptAt);
    return served && findScript(this.lastPage, url, served.version);
  }

  /** The jobs of one scope run one after another. */
  private enqueue(scope: string, job: (finish: () => void) => void): void {
    const queue = this.jobs.get(scope) ?? [];
    this.jobs.set(scope, queue);
    const finish = (): void => {
      queue.shift();
      queue[0]?.();
    };
    if (queue.push(() => this.later(() => job(finish))) === 1) queue[0]!();
  }
}
