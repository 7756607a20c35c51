/** The monitor node: it scrapes on the simulated network, and notes when it would evaluate rules. They are evaluated after the run. */

import type { MonitorEntry } from "../../check/checkers/recording.ts";
import type { Context, NodeId } from "../../protocol.ts";
import type { MachineNode } from "../../sim/servers/machine.ts";
import type { Monitoring, ScrapeJob } from "./settings.ts";

/** What all incarnations of the monitor share in one run. */
export interface MonitorRun {
  readonly observation: Monitoring;
  readonly log: MonitorEntry[];
  /** True time, in milliseconds from the start of the run. */
  nowMs(): number;
}

export type Scraped = { readonly page: string } | { readonly error: string };

export abstract class Monitor implements MachineNode {
  protected readonly ctx: Context;
  protected readonly run: MonitorRun;
  private readonly timers = new Map<string, () => void>();

  constructor(ctx: Context, run: MonitorRun) {
    this.ctx = ctx;
    this.run = run;
  }

  abstract onMessage(from: NodeId, message: unknown): void;

  /** Asks a node for its page. Returns what gives the attempt up. */
  protected abstract scrape(node: NodeId, job: ScrapeJob, done: (scraped: Scraped) => void): () => void;

  onStart(): void {
    const { observation, log, nowMs } = this.run;
    const { jobs, groups, detectors, evaluateMs } = observation;
    log.push({ kind: "start", atMs: nowMs() });
    for (const [index, job] of jobs.entries())
      for (const node of this.ctx.nodes(job.role))
        this.repeat(`scrape ${node} (${index + 1})`, job.everyMs, (atMs) => this.scrapeOnce(node, index, atMs));
    // Detectors are one more group.
    const intervals = [
      ...groups.map(({ intervalMs }) => intervalMs ?? evaluateMs),
      ...(detectors.length > 0 ? [evaluateMs] : []),
    ];
    for (const [group, everyMs] of intervals.entries())
      this.repeat(`evaluate group ${group + 1}`, everyMs, (atMs) => void log.push({ kind: "evaluate", atMs, group }));
  }

  /** Reports would otherwise copy its fields after every handler, and so every page that it has scraped. */
  inspect(): unknown {
    return {};
  }

  onTimer(name: string): void {
    const action = this.timers.get(name);
    this.timers.delete(name);
    action?.();
  }

  protected after(name: string, ms: number, action: () => void): void {
    this.timers.set(name, action);
    this.ctx.setTimer(name, Math.max(0, ms));
  }

  protected cancel(name: string): void {
    if (this.timers.delete(name)) this.ctx.cancelTimer(name);
  }

  protected cancelAll(): void {
    for (const name of [...this.timers.keys()]) this.cancel(name);
  }

  /** As in Prometheus, each target and group has an offset of its own, and turns that were missed are not made up for. */
  private repeat(name: string, everyMs: number, action: (atMs: number) => void): void {
    const { nowMs } = this.run;
    // Whole seconds where there are enough to choose from, as some tools read no other timestamps.
    const grainMs = everyMs >= 5_000 && everyMs % 1_000 === 0 ? 1_000 : 1;
    const plan = (dueMs: number): void =>
      this.after(name, dueMs - nowMs(), () => {
        const atMs = Math.max(dueMs, Math.floor(nowMs() / grainMs) * grainMs);
        plan(dueMs + (Math.floor((atMs - dueMs) / everyMs) + 1) * everyMs);
        action(atMs);
      });
    plan((Math.floor(nowMs() / grainMs) + 1 + Math.floor((this.ctx.random.real() * everyMs) / grainMs)) * grainMs);
  }

  private scrapeOnce(node: NodeId, job: number, atMs: number): void {
    const { observation, log, nowMs } = this.run;
    const settings = observation.jobs[job]!;
    const timer = `time-out ${node} (${job + 1})`;
    // The time-out may be as long as the interval, and so be due only now.
    this.onTimer(timer);
    const end = (scraped: Scraped): void => {
      this.cancel(timer);
      log.push({ kind: "scrape", atMs, tookMs: Math.max(0, nowMs() - atMs), node, job, ...scraped });
    };
    this.after(timer, settings.timeoutMs, () => {
      giveUp();
      end({ error: "no answer in time" });
    });
    const giveUp = this.scrape(node, settings, end);
  }
}

/** What a scrape of a protocol's node and its response look like on the network. */
interface ScrapeMessage {
  readonly type: "scrape" | "metrics";
  readonly n: number;
  readonly page?: string;
}

const firstRetryMs = 200;

/** Scrapes the nodes of a protocol. It asks again as TCP would, so that one lost message does not fail a scrape. */
export class ProtocolMonitor extends Monitor {
  private readonly open = new Map<number, (page: string) => void>();

  protected scrape(node: NodeId, _job: ScrapeJob, done: (scraped: Scraped) => void): () => void {
    const n = Math.floor(this.ctx.random.real() * 2 ** 31);
    const timer = `ask ${node} again (${n})`;
    const ask = (waitMs: number): void => {
      this.ctx.send(node, { type: "scrape", n } satisfies ScrapeMessage);
      this.after(timer, waitMs, () => ask(2 * waitMs));
    };
    const close = (): void => {
      this.open.delete(n);
      this.cancel(timer);
    };
    this.open.set(n, (page) => {
      close();
      done({ page });
    });
    ask(firstRetryMs);
    return close;
  }

  onMessage(_from: NodeId, message: unknown): void {
    const { n, page } = message as ScrapeMessage;
    this.open.get(n)?.(String(page));
  }
}

/** The response of a protocol's node to a scrape. */
export function responseTo(scrape: unknown, page: string): ScrapeMessage {
  return { type: "metrics", n: (scrape as ScrapeMessage).n, page };
}
