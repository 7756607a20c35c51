/** The node of a server that is a real process: its exits are judged as in the simulation, and it must recover. */

import type { Invariant, NodeId } from "../../protocol.ts";
import type { Ability } from "../../sim/servers/health.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { reasonAmong } from "../../text/log-lines.ts";
import { anyPort } from "../apps/lifetime/abilities.ts";
import type { WatchedServer } from "../apps/lifetime/servers.ts";
import { Stability } from "../apps/lifetime/stability.ts";
import type { Crash } from "../machine/crash.ts";
import { stopAtCrash, stopAtErrorExit } from "../machine/crash-reports.ts";
import { countExit, type ExitVerdict, judgeExit } from "../machine/exit-rule.ts";
import type { Exit } from "../machine/process.ts";
import { starts as simulatedStarts } from "../machine/restart-invariant.ts";
import { ProcessNode } from "./nodes.ts";
import type { ExitNews } from "./orders.ts";

/** While faults last, a real process may die because another one is down. So only deaths after the heal count, unless its role expects them. */
const maxDeaths = 5;

export const starts: Invariant = {
  name: "starts",
  never: true,
  states: "A process that was stopped by a fault can be started again.",
  monitor(cluster, fail) {
    const { nodes } = cluster;
    let deaths: Map<NodeId, number> | undefined;
    return {
      facts: simulatedStarts.monitor(cluster, fail).facts!,
      onHeal() {
        deaths = new Map();
      },
      onFact(_name, data, { node, exit }) {
        const code = exit?.code;
        const { isExpected } = data as { readonly isExpected?: true };
        if (deaths === undefined || !nodes.includes(node) || !code || isExpected) return;
        deaths.set(node, (deaths.get(node) ?? 0) + 1);
        if (deaths.get(node) === maxDeaths)
          fail(
            `${node} cannot be restarted: it exited ${maxDeaths} times after the heal, last with code ${code}`,
            "cannot-start",
            { node },
          );
      },
    };
  },
};

/** The signals that are evidence of a crash, and whether no program raises them on purpose. */
const crashSignals: Readonly<Record<string, boolean>> = {
  SIGSEGV: true,
  SIGBUS: true,
  SIGFPE: true,
  SIGILL: false,
  SIGABRT: false,
  SIGTRAP: false,
};

/** How many of its last lines may say why a process has ended. */
const keptLines = 40;

function crashOf({ signal = "" }: ExitNews): Crash | undefined {
  const isAccidental = crashSignals[signal];
  return isAccidental === undefined ? undefined : { message: signal, sourceLine: undefined, isAccidental };
}

export class ServerNode extends ProcessNode implements WatchedServer {
  readonly id = this.ctx.id;
  readonly role = this.ctx.role;
  readonly stability = new Stability();
  /** The proxy shows only whether it listens for clients. */
  readonly clientPort = anyPort;
  private lines: string[] = [];

  onStart(): void {
    this.remote.servers.set(this.id, this);
    this.stability.onStart(this.remote.cluster!.nowUs);
  }

  get hasProcess(): boolean {
    return this.state !== "down";
  }

  get lastLine(): string | undefined {
    return this.lines.at(-1);
  }

  get openedPorts(): ReadonlySet<string> {
    return new Set(this.remote.listening.has(this.id) ? [anyPort.name] : []);
  }

  abilities(): Ability[] {
    return this.hasProcess && this.remote.listening.get(this.id) === true ? [this.clientPort] : [];
  }

  protected override start(): void {
    super.start();
    this.lines = [];
    this.stability.onStart(this.remote.cluster!.nowUs);
  }

  protected override print(line: string): void {
    super.print(line);
    this.lines = [...this.lines.slice(-keptLines), line];
  }

  protected override isExpected(news: ExitNews): boolean {
    if (crashOf(news) !== undefined) return false;
    return this.verdictOn(news, false).kind === "legitimate";
  }

  protected override judge(news: ExitNews, isTerminating: boolean): void {
    const ctx = this.ctx as MachineContext;
    const { code, isDone } = news;
    const exit = this.exitOf(news);
    const verdict = this.verdictOn(news, isTerminating);
    const isPlanned = isTerminating || isDone;
    if (verdict.kind !== "violation") {
      if (!isPlanned) countExit(this.role, exit, code === 0 ? undefined : verdict);
    } else if (ctx.isCalm) stopAtErrorExit(ctx, code);
    else stopAtCrash(ctx, exit.crash!);
    const isExpected = this.isExpected(news);
    const hasServed = this.remote.listening.get(this.id) === true && (code === 0 || isExpected);
    const failureKind = isExpected ? "expected" : "failure";
    const { nowUs, healed } = this.remote.cluster!;
    this.stability.onExit(nowUs, exit, isPlanned || hasServed ? "orderly" : failureKind, healed);
  }

  private exitOf(news: ExitNews): Exit {
    return { code: news.code, crash: crashOf(news), lastLine: reasonAmong(this.lines) };
  }

  private verdictOn(news: ExitNews, isTerminating: boolean): ExitVerdict {
    return judgeExit(this.exitOf(news), {
      expectedExits: news.expectedExits?.map((one) => (typeof one === "number" ? one : new RegExp(one.source, one.flags))),
      isCalm: (this.ctx as MachineContext).isCalm && news.code !== 0,
      isTerminating,
      mayHaveUnseenError: true,
    });
  }
}
