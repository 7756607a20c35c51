/** A simulated machine with one hosted process on it, as a node of the simulated cluster. */

import { epochMs } from "../alerts/monitoring/settings.ts";
import type { Facts } from "../app-common/define.ts";
import type { Mask } from "../app-common/env-files.ts";
import { findFacts } from "../app-common/facts.ts";
import { forwardedPorts, type HostName, isLoopback, roleOfHost } from "../app-common/hosts.ts";
import { Files } from "../machine/disk/files.ts";
import type { Image } from "../machine/disk/image.ts";
import type { Overlay } from "../machine/disk/overlay.ts";
import { remainsOf } from "../machine/disk/power-cut.ts";
import { EventLoop, running } from "../machine/loop.ts";
import type { Datagram } from "../machine/network/segment.ts";
import { type Segment, TcpStack } from "../machine/network/tcp.ts";
import { type CallPosition, Progress } from "../machine/progress.ts";
import { cannotStart, failedStart } from "../machine/restart-invariant.ts";
import type { Context, Node, NodeId } from "../protocol.ts";
import { leaveHandler } from "../sim/contract/guards.ts";
import type { BreakOrder, MachineContext, MachineNode, MachineOrder } from "../sim/contract/machine.ts";
import { CannotHostError } from "../sim/contract/violation.ts";
import type { Statement } from "../sim/model/trace.ts";
import { blameAddOn } from "./add-ons/refusal.ts";
import { AppProcess, exit, type Host, type ProbeHooks } from "./app-process.ts";
import { blameRefusal } from "./builtins/refused.ts";
import { recordFatalError } from "./diagnostics/limits.ts";
import { blameMissingPackage, notePrinted } from "./diagnostics/missing-package.ts";
import { notice } from "./diagnostics/notices.ts";
import { printing } from "./diagnostics/printing.ts";
import type { DirectedStart } from "./directed-starts.ts";
import { lineOfError } from "./places.ts";
import type { Program } from "./program.ts";
import { asRequest } from "./request-context.ts";
import { type ClusterPart, makeScope } from "./scope.ts";
import type { Discovery } from "./scraper/discovery.ts";

export { epochMs };
export const home = "/app";
/** The folders of an empty disk. */
export const usualFolders = [home, "/data", "/tmp"];
/** A process that ends by itself is started again after this long, as a supervisor does it. */
const restartMs = { min: 500, max: 1_000 };
/** A process that dies within this time counts as a failed start. */
const startingMs = 100;
/** After this many failed starts in a row, the process counts as unable to start. */
const maxFailedStarts = 3;

export interface MachineOptions {
  readonly program: Program;
  /** Called at each start. */
  readonly env: () => Readonly<Record<string, string | undefined>>;
  readonly argv?: readonly string[];
  /** Patterns that turn printed lines into facts: see `facts` of App. */
  readonly facts?: Facts | undefined;
  /** The path of its entry on the simulated disk. */
  readonly entry?: string;
  /** Called for each file or module that the program does not find. */
  readonly missed?: AppProcess["missed"];
  readonly probe?: ProbeHooks | undefined;
  /** The initial contents of the disk. */
  readonly image: Image;
  /** In a scenario with `old`: the files of the version that starts. */
  readonly overlay?: Overlay | undefined;
  readonly onStatement?: ((statement: Statement) => void) | undefined;
  readonly onProcess?: ((proc: AppProcess) => void) | undefined;
  readonly timeoutMs?: number;
  /** Called whenever the program starts. */
  readonly onBoot?: ((node: NodeId) => void) | undefined;
  readonly discovery?: Discovery;
  /** The further names of all roles. */
  readonly hosts?: readonly HostName[];
  /** Hides the values of `envFile`. */
  readonly mask?: Mask | undefined;
}

export class Machine implements Node<Segment>, Host {
  readonly id: NodeId;
  readonly isClient: boolean = false;
  readonly probe: ProbeHooks | undefined;
  readonly files: Files;
  readonly tcp: TcpStack;
  readonly remainsOf: MachineNode["remainsOf"];
  protected readonly ctx: Context<Segment>;
  protected options: MachineOptions;
  protected proc: AppProcess | undefined;
  /** What the program's entry exports. */
  protected exports: object | undefined;
  protected readonly kernel: EventLoop;
  private armedMs = Number.POSITIVE_INFINITY;
  private readonly progress: Progress;
  /** When the timer of the kernel is due, which works while the process stands still. */
  private kernelArmedMs = Number.POSITIVE_INFINITY;
  /** How often the kernel has taken each segment that the process has not come to yet. */
  private readonly taken = new Map<Segment, number>();
  /** Where a process ended that had done its work for good. */
  private finished: CallPosition | undefined;
  private isTerminating = false;
  private starts = 0;
  private failedStarts = 0;
  private isKilled = false;
  /** True on the first boot. No fault has happened yet, so a program that fails now always fails. */
  private isNew = false;
  private failure: { readonly error: unknown } | undefined;

  constructor(ctx: Context<Segment>, options: MachineOptions) {
    this.ctx = ctx;
    this.options = options;
    this.id = ctx.id;
    this.kernel = new EventLoop(() => this.elapsed());
    const { format } = ctx as MachineContext;
    const isPlain = format === 1;
    this.progress = new Progress(ctx as MachineContext);
    this.remainsOf = isPlain ? undefined : remainsOf;
    this.files = new Files(
      (ctx as MachineContext).drive(),
      home,
      () => this.now(),
      options.image,
      isPlain,
      format < 3 ? undefined : () => this.draw(),
    );
    const { probe } = options;
    this.probe = probe;
    if (probe !== undefined) this.files.onAccess = (id, how) => probe.touchedFile(id, how);
    this.tcp = new TcpStack(
      { send: (to, segment) => this.transmit(to, segment), draw: () => (this.draw() % 2_147_483_646) + 1 },
      this.kernel,
      () => this.elapsed(),
      options.timeoutMs,
      this.progress,
    );
    options.discovery?.stacks.set(this.id, this.tcp);
    this.tcp.forwarded = forwardedPorts(options.hosts ?? [], ctx.role);
  }

  // What a process may use

  elapsed(): number {
    return this.ctx.elapsed();
  }
  now(): number {
    return epochMs + this.ctx.now();
  }
  draw(): number {
    return Math.floor(this.ctx.random.real() * 4_294_967_296);
  }
  log(message: string): void {
    this.ctx.log(message);
  }
  print(line: string): void {
    printing.onLine(this.options.mask?.(line) ?? line);
    this.ctx.log(line);
    this.match(() => line);
    if (this.proc !== undefined) notePrinted(this.proc, line);
  }
  match(line: () => string): void {
    const { facts } = this.options;
    if (facts === undefined) return;
    for (const [name, data] of findFacts(facts, line())) {
      this.ctx.fact(name, data);
      this.ctx.sometimes(name);
    }
  }
  escaped(error: Error): void {
    this.failure ??= { error };
  }
  state(what: string, data?: object): void {
    this.ctx.fact(what, data);
  }
  answered(request: string, status: number, body?: object): void {
    this.probe?.responded();
    (this.ctx as MachineContext).answered(request, status, body);
  }
  statement(statement: Statement): void {
    this.options.onStatement?.(statement);
    (this.ctx as MachineContext).statement(this.probe?.statement(this.id, statement) ?? statement);
  }
  continues(record: number): void {
    (this.ctx as MachineContext).continues(record);
  }

  sendDatagram(to: NodeId, datagram: Datagram): void {
    this.transmit(to, datagram);
  }

  resolve(host: string, port?: number): NodeId | undefined {
    const collector = this.options.discovery?.collectorAt(port);
    if (collector !== undefined) return collector;
    const role = roleOfHost(this.options.hosts ?? [], host, port);
    if (isLoopback(host) && (role === undefined || role === this.ctx.role || port === undefined || this.tcp.listens(port)))
      return this.id;
    const all = [...this.ctx.nodes(), ...this.ctx.spares];
    if (all.includes(host) || host === this.id) return host;
    return all.find((id) => this.address(id) === host) ?? this.ctx.nodes(host)[0] ?? (role && this.ctx.nodes(role)[0]);
  }

  address(id: NodeId): string {
    const at = [...this.ctx.nodes(), ...this.ctx.spares].indexOf(id);
    return at >= 0 ? `10.0.0.${at + 1}` : `10.0.1.${Number(/\d+$/.exec(id)?.[0] ?? 0) % 256}`;
  }

  exited(proc: AppProcess, code: number, error?: unknown): void {
    if (proc !== this.proc) return;
    blameAddOn(proc, error);
    blameRefusal(proc, error);
    blameMissingPackage(proc, code, error);
    recordFatalError(proc, error);
    this.stop();
    // The source line is kept out of the fact, because a run must not depend on the project's location.
    const line = lineOfError(error);
    proc.origin = line;
    const ending = error === undefined ? `exits with code ${code}` : `dies of ${describe(error)}`;
    this.state(ending);
    const start = this.probe?.directedStarts.get(this.id);
    if (start !== undefined && (code !== 0 || error !== undefined)) start.failure ??= ending;
    if (error === undefined && code !== 0) (this.ctx as MachineContext).exitedWithError(code);
    if (error !== undefined && this.isNew && this.starts === 1) this.failure ??= { error };
    if (
      code !== 0 &&
      this.isNew &&
      this.starts === 1 &&
      !proc.hasListened &&
      !this.isClient &&
      !(this.failure?.error instanceof CannotHostError) &&
      (error as NodeJS.ErrnoException | undefined)?.code !== "MODULE_NOT_FOUND" &&
      !("NODE_ENV" in this.options.env())
    )
      notice(
        `${this.id} failed to start with NODE_ENV=production, which is preset; if that is the cause, set it in the role's \`env\`, or unset it there with NODE_ENV: undefined`,
        line,
      );
    if (this.isTerminating) {
      this.reportTerminated();
      return;
    }
    // A job such as a migration is not started again.
    if (code === 0 && error === undefined && !proc.hasListened && !this.isClient) {
      this.finished = this.progress.mark();
      return;
    }
    if (this.elapsed() - proc.startedMs < startingMs) this.failedStarts++;
    else this.failedStarts = 0;
    if (error !== undefined && this.failedStarts >= maxFailedStarts) {
      this.state(cannotStart, failedStart(this.failedStarts, describe(error), line));
    }
    const { min, max } = restartMs;
    this.kernel.after(min + (this.draw() % (max - min)), () => this.restart());
  }

  // What happens to the machine

  onStart(): void {
    this.attend(() => {
      this.isNew = this.ctx.disk.read("(started)") === undefined;
      if (this.isNew) {
        const drive = (this.ctx as MachineContext).drive();
        drive.write("(started)", true);
        drive.sync("(started)");
      }
      const start = this.probe?.directedStarts.get(this.id);
      if (start === undefined) this.boot();
      else this.bootWhenDirected(start);
    });
  }

  private bootWhenDirected(start: DirectedStart): void {
    // A failure may now come from the other replica, so it is the operation's result and does not end the run.
    this.isNew = false;
    if (start.operation === undefined) this.kernel.after(10, () => this.bootWhenDirected(start));
    else asRequest(start.operation, () => this.boot());
  }

  onMessage(from: NodeId, segment: Segment): void {
    const taken = this.taken.get(segment) ?? 0;
    if (taken > 1) this.taken.set(segment, taken - 1);
    else if (taken === 1) this.taken.delete(segment);
    this.attend(() =>
      this.act(() => {
        if (this.proc !== undefined) this.proc.loop.occasion = segment;
        if (segment.kind === "datagram") return this.proc?.udpPorts.get(segment.port)?.(from, segment);
        const waiting = this.tcp.nextNews({ from, segment });
        if (taken === 0) this.tcp.receive(from, segment);
        else if (waiting !== undefined) this.tcp.wake(waiting);
      }),
    );
  }

  onTimer(name: string): void {
    if (name === "") this.armedMs = Number.POSITIVE_INFINITY;
    this.attend(() => {
      for (let news = this.tcp.nextNews(); news !== undefined; news = this.tcp.nextNews()) this.act(() => this.tcp.wake(news));
      for (const work of this.probe?.takeWork(this.id) ?? []) work();
    });
  }

  /** The kernel accepts, acknowledges and sends again while the process stands still. */
  onKernel(applied: number, arrival?: { readonly from: NodeId; readonly message: unknown }): void {
    leaveHandler();
    this.progress.stopAt(applied);
    // A datagram needs no acknowledgement, so it just waits for the process.
    if (arrival !== undefined && (arrival.message as Segment).kind !== "datagram") {
      const segment = arrival.message as Segment;
      this.taken.set(segment, (this.taken.get(segment) ?? 0) + 1);
      this.tcp.receive(arrival.from, segment);
    }
    const news = this.tcp.newsCount;
    for (let task = this.kernel.takeDue(); task !== undefined; task = this.kernel.takeDue()) task.run?.();
    // No message will make the process look at a connection that has timed out.
    if (this.tcp.newsCount > news) this.ctx.setTimer("news", 0);
    const { next } = this.kernel;
    if (next === undefined || next === this.kernelArmedMs) return;
    this.kernelArmedMs = next;
    this.ctx.setTimer("kernel", Math.max(0, next - this.elapsed()));
  }

  get isFinished(): boolean {
    return this.finished !== undefined;
  }

  /** The port that the variable PORT names, if the process listens on it, or else the first on which it does. */
  get port(): number | undefined {
    const { ports } = this.tcp;
    return (ports.length > 1 ? ports.find((port) => String(port) === this.options.env()["PORT"]) : undefined) ?? ports[0];
  }

  /** Whether its process has begun to listen, or has done its work. */
  get isUp(): boolean {
    return this.proc?.hasListened === true || this.isFinished;
  }

  onOrder(_order: string, what?: MachineOrder): void {
    if (what === undefined) return;
    if (what === "start") {
      this.attend(() => {
        this.isKilled = false;
        if (this.proc === undefined && !this.isFinished) this.boot();
      });
    } else if (what === "terminate") this.attend(() => this.terminate());
    else if ("killAfter" in what) this.kill(what.killAfter);
    else this.attend(() => this.act(() => this.breakConnections(what)));
  }

  /** A kill leaves the machine running. It may interrupt a handler, whose later writes, sends and timer then never happen. */
  private kill(applied: number): void {
    this.progress.stopAt(applied);
    const sendResets = this.tcp.withdraw();
    if (applied < Number.POSITIVE_INFINITY) this.files.forget();
    if (this.finished !== undefined && this.progress.isAhead(this.finished)) this.finished = undefined;
    this.attend(() => {
      this.armedMs = Number.POSITIVE_INFINITY;
      this.isKilled = true;
      this.isTerminating = false;
      sendResets();
      // The process may have ended in the part of the handler that never happened, and its sockets must be closed all the same.
      this.tcp.closeAll((this.ctx as MachineContext).format === 1);
      this.stop();
    });
  }

  /** Without a listener for SIGTERM the process dies at once, and its `exit` listeners do not run. */
  private terminate(): void {
    if (this.isKilled) return;
    const { proc } = this;
    this.isTerminating = true;
    let isHandled = proc !== undefined;
    proc?.act(() => {
      isHandled = proc.emit("SIGTERM", "SIGTERM", 15);
    });
    if (isHandled) return;
    this.stop();
    this.reportTerminated();
  }

  /** The fault that sent SIGTERM starts the next process. */
  private reportTerminated(): void {
    this.isTerminating = false;
    this.isKilled = true;
    (this.ctx as MachineContext).terminated();
  }

  /** What the supervisor does. It starts no process on a machine that is paused. */
  private restart(): void {
    if (this.proc !== undefined || this.isKilled || this.isFinished) return;
    if (!this.progress.isStopped) this.boot();
    else this.kernel.after(restartMs.min, () => this.restart());
  }

  private breakConnections({ peer, heard, arriving }: BreakOrder): void {
    const inTransit = (this.ctx as MachineContext).format < 3 ? [] : (arriving as readonly Segment[]);
    const count = this.tcp.breakWith(peer, heard, inTransit, (bytes, of) =>
      this.log(`only ${bytes} of ${of} bytes from ${peer} arrive before the connection breaks`),
    );
    if (count > 0) this.log(count === 1 ? `the connection with ${peer} breaks` : `${count} connections with ${peer} break`);
  }

  inspect(): unknown {
    return { process: this.proc === undefined ? "down" : "up", connections: this.tcp.open };
  }

  /** Runs `work` and all due tasks, then sets the timer for the next task. */
  protected attend(work: () => void): void {
    // The traps for ambient time and randomness apply only to protocols.
    leaveHandler();
    this.progress.begin();
    if (this.proc !== undefined) this.proc.loop.occasion = undefined;
    running.record = (this.ctx as MachineContext).handlerRecord;
    work();
    for (;;) {
      // A client waits for its next operation.
      if (!this.isClient) this.proc?.endIfIdle();
      const task = this.kernel.takeDue() ?? this.proc?.loop.takeDue();
      if (task === undefined) break;
      const { run, scheduledBy } = task;
      if (scheduledBy > 0) (this.ctx as MachineContext).continues(scheduledBy);
      if (run !== undefined) this.act(run);
    }
    const next = Math.min(this.kernel.next ?? Number.POSITIVE_INFINITY, this.proc?.loop.next ?? Number.POSITIVE_INFINITY);
    if (next < this.armedMs) {
      this.armedMs = next;
      this.ctx.setTimer("", Math.max(0, next - this.elapsed()));
    }
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  protected transmit(to: NodeId, segment: Segment): void {
    this.ctx.send(to, segment);
  }

  protected act(work: () => void): void {
    if (this.proc === undefined) work();
    else this.proc.act(work);
  }

  protected boot(): void {
    this.starts++;
    this.options.onBoot?.(this.id);
    this.finished = undefined;
    const { program, env, argv = [], entry = `${home}/main.js`, missed } = this.options;
    const loop = new EventLoop(() => this.elapsed());
    // Random, so that a pid file from before a power cut does not name the new process.
    const pid = 100 + (this.draw() % 4_000_000);
    const variables = Object.entries({ NODE_ENV: "production", TZ: "UTC", HOSTNAME: this.id, ...env() }).filter(
      ([, value]) => value !== undefined,
    );
    const proc = new AppProcess(this, loop, Object.fromEntries(variables) as Record<string, string>, pid, program.sqlite);
    if (missed !== undefined) proc.missed = missed;
    this.probe?.started(proc);
    this.files.home = home;
    this.files.deploy(this.options.overlay);
    this.options.onProcess?.(proc);
    this.proc = proc;
    this.exports = undefined;
    const keep = (module: object): void => {
      this.exports = module;
    };
    const load = (part: ClusterPart): void => {
      const { values } = makeScope(proc, ["/usr/local/bin/node", entry, ...argv], keep, part);
      void Promise.resolve(program.start(values)).then(
        () => {
          proc.isLoading = false;
          this.loaded();
        },
        (error: unknown) => proc.threw(error, false),
      );
    };
    proc.act(() => load({ startWorker: load }));
  }

  /** Called in the process when its entry has been evaluated. */
  protected loaded(): void {}

  protected stop(): void {
    const { proc } = this;
    if (proc === undefined) return;
    this.proc = undefined;
    proc.die();
    this.tcp.closeAll();
    this.files.evict();
  }
}

function describe(error: unknown): string {
  return error === exit ? "process.exit" : error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
