/** Runs probes in Chromium, with a profile on disk. Pages come from loopback, and no name resolves. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Browser,
  type BrowserContext,
  type CDPSession,
  type ConnectOverCDPTransport,
  chromium,
  type Page,
} from "playwright-core";
import { type Action, codeOf, idleMs, isAction, outcomeOf, type Probe, pageScript, type TabName } from "./probe.ts";

interface OpenTab {
  readonly page: Page;
  readonly session: CDPSession;
  /** Resolves at the next load after the last step. */
  nextLoad?: Promise<unknown>;
}

const flags = [
  ...["--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--remote-debugging-port=0", "--password-store=basic"],
  ...["--disable-background-networking", "--disable-component-update", "--disable-extensions", "--no-proxy-server"],
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

const blockingRequest = `{ const request = new XMLHttpRequest(); request.open("GET", "/block", false); request.send(); }`;

/** Playwright emulates the focus in every tab, even with `noDefaults`, and such a tab is never hidden. This connection switches that off. */
async function openTransport(url: string): Promise<ConnectOverCDPTransport> {
  const socket = new WebSocket(url);
  await once(socket, "open");
  const transport: ConnectOverCDPTransport = {
    send(message) {
      const isOfFocus = Reflect.get(message, "method") === "Emulation.setFocusEmulationEnabled";
      socket.send(JSON.stringify(isOfFocus ? { ...message, params: { enabled: false } } : message));
    },
    close: () => socket.close(),
  };
  socket.onmessage = ({ data }) => transport.onmessage?.(JSON.parse(String(data)) as object);
  socket.onclose = () => transport.onclose?.();
  return transport;
}

export class ChromiumProfile {
  private readonly folder = mkdtempSync(join(tmpdir(), "seedquake-probes-"));
  private readonly code: readonly string[];
  private readonly children: ChildProcess[] = [];
  private readonly tabs = new Map<TabName, OpenTab>();
  private browser: Browser | undefined;
  private context!: BrowserContext;
  private origin = "";
  private runs = 0;

  constructor(probes: readonly Probe[]) {
    this.code = codeOf(probes);
  }

  /** `serverFile`: a program that prints its port. */
  async start(executable: string, serverFile = join(import.meta.dirname, "server.js")): Promise<void> {
    const script = join(this.folder, "page.js");
    writeFileSync(script, pageScript(this.code));
    const env = { PORT: "0", HOST: "127.0.0.1", PAGE: script };
    const server = spawn(process.execPath, [serverFile], {
      cwd: dirname(serverFile),
      env,
      stdio: ["ignore", "pipe", "inherit"],
    });
    // Playwright's own launch would keep every tab visible, and switch off the throttling of timers.
    this.children.push(
      server,
      spawn(executable, [...flags, `--user-data-dir=${this.folder}`, "about:blank"], { stdio: "ignore" }),
    );
    this.origin = `http://127.0.0.1:${Number(String(await once(server.stdout, "data")))}`;
    await this.connect();
  }

  async stop(): Promise<void> {
    await this.browser?.close();
    const running = this.children.filter((child) => child.exitCode === null && child.kill());
    await Promise.all(running.map((child) => once(child, "exit")));
    // Chromium's other processes may still write for a moment, and only the asynchronous form looks at the folder again when it retries.
    await rm(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }

  async run({ steps }: Probe): Promise<string> {
    await this.reset();
    const key = `probe${++this.runs}.`;
    const results: (string | undefined)[] = [];
    for (const [name, text] of steps) {
      const tab = this.tabs.get(name) ?? (await this.open(name));
      if (isAction(text)) await this.perform(name, tab, text);
      else {
        tab.nextLoad = new Promise((resolve) => tab.page.once("load", resolve));
        results.push(await tab.page.evaluate<string | undefined>(`runStep(${this.code.indexOf(text)}, "${key}")`));
      }
    }
    return outcomeOf(results);
  }

  /** Closes all tabs, and removes the origin's data. A tab that stayed open would keep the service worker of an earlier probe alive. */
  private async reset(): Promise<void> {
    for (const { page } of this.tabs.values()) await page.close();
    this.tabs.clear();
    const session = await this.context.newCDPSession(this.context.pages()[0]!);
    await session.send("Storage.clearDataForOrigin", { origin: this.origin, storageTypes: "all" });
    await session.detach();
  }

  /** Returns the value of an expression in the server's start page. */
  async evaluate<T>(expression: string): Promise<T> {
    return (this.tabs.get("a") ?? (await this.open("a"))).page.evaluate<T>(expression);
  }

  private async connect(): Promise<void> {
    this.browser = await chromium.connectOverCDP(await openTransport(await this.debuggingUrl()), { noDefaults: true });
    this.context = this.browser.contexts()[0]!;
  }

  /** Chromium stops no worker to which a debugger is attached. */
  private async stayIdle(): Promise<void> {
    for (const [name, { page }] of this.tabs) await page.evaluate(`globalThis.tabName = "${name}"`);
    await this.browser!.close();
    await sleep(idleMs);
    await this.connect();
    for (const page of this.context.pages()) {
      const name = await page.evaluate<TabName | undefined>("globalThis.tabName");
      if (name !== undefined) this.tabs.set(name, { page, session: await this.context.newCDPSession(page) });
    }
  }

  private async debuggingUrl(): Promise<string> {
    for (let tries = 0; ; tries++) {
      try {
        const [, port, path] = /^(\d+)\n(\/.+)/.exec(readFileSync(join(this.folder, "DevToolsActivePort"), "utf8"))!;
        return `ws://127.0.0.1:${port}${path}`;
      } catch (error) {
        if (tries === 600) throw error;
        await sleep(100);
      }
    }
  }

  /** Each tab has a window of its own, so that all are visible. */
  private async open(name: TabName): Promise<OpenTab> {
    const root = await this.browser!.newBrowserCDPSession();
    const [page] = await Promise.all([
      this.context.waitForEvent("page"),
      root.send("Target.createTarget", { url: "about:blank", newWindow: true, width: 500, height: 300 }),
    ]);
    await root.detach();
    const tab = { page, session: await this.context.newCDPSession(page) };
    // `page.goto` counts as a typed address. After a few of those, Chromium takes the site for a favourite and persists its storage.
    await Promise.all([
      page.waitForURL(this.origin),
      tab.session.send("Page.navigate", { url: this.origin, transitionType: "link" }),
    ]);
    this.tabs.set(name, tab);
    return tab;
  }

  private async perform(name: TabName, { page, session, nextLoad }: OpenTab, action: Action): Promise<unknown> {
    if (action === "close" || action === "kill") this.tabs.delete(name);
    switch (action) {
      case "reload":
        return page.reload();
      case "await reload":
        return nextLoad;
      case "close":
        return Promise.all([page.waitForEvent("close"), page.close({ runBeforeUnload: true })]);
      case "kill":
        // The command gets no response.
        session.send("Page.crash").catch(() => {});
        await page.waitForEvent("crash");
        return page.close();
      case "stop":
        // A long task that costs no CPU time. A tab that the debugger has paused would drop broadcasts.
        session.send("Runtime.evaluate", { expression: blockingRequest }).catch(() => {});
        return fetch(`${this.origin}/blocked`);
      case "resume":
        return fetch(`${this.origin}/unblock`);
      case "hide":
      case "show": {
        const { windowId } = await session.send("Browser.getWindowForTarget");
        await session.send("Browser.setWindowBounds", {
          windowId,
          bounds: { windowState: action === "hide" ? "minimized" : "normal" },
        });
        return page.waitForFunction(`document.hidden === ${action === "hide"}`, undefined, { polling: 50 });
      }
      case "fill disk":
      case "free disk":
        return session.send("Storage.overrideQuotaForOrigin", {
          origin: this.origin,
          ...(action === "fill disk" && { quotaSize: 1 }),
        });
      case "kill service worker":
        await session.send("ServiceWorker.enable");
        return session.send("ServiceWorker.stopAllWorkers");
      case "stay idle":
        return this.stayIdle();
      default:
        return this.context.setOffline(action === "offline");
    }
  }
}
