/**
 * A simulated computer, as a node of the simulated cluster: its addresses, TCP, UDP, files, and the life of one process. It knows no
 * language; `launch` of its options creates the process.
 */

import type { Context, NodeId, Request } from "../../protocol.ts";
import { leaveHandler } from "../../sim/contract/guards.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { assertInvariant } from "../../sim/core/assert.ts";
import type { ContainerOutput } from "../../sim/model/trace.ts";
import type {
  ContainerKill,
  CrashWitness,
  MachineContext,
  MachineNode,
  MachineOrder,
  StopOrder,
} from "../../sim/servers/machine.ts";
import type { Mask } from "../../text/secrets.ts";
import { startedRecord } from "../../text/started-record.ts";
import { findFacts } from "../common/facts.ts";
import { activity } from "./activity.ts";
import { stackRecorder } from "./call-stacks.ts";
import type { RestartPolicy } from "./containers.ts";
import { breakConnections, damageDisk } from "./device-faults.ts";
import { createFiles, createTcp, createUdp } from "./devices.ts";
import type { Files } from "./disk/files.ts";
import { home } from "./disk/folders.ts";
import { findLosses } from "./disk/losses.ts";
import { createDiskModel } from "./disk/models.ts";
import { StepNames } from "./disk/steps.ts";
import { EventLoop, running } from "./loop.ts";
import type { Destination } from "./network/addressing.ts";
import { Resolver } from "./network/resolver.ts";
import type { Segment, TcpStack } from "./network/tcp.ts";
import type { UdpStack } from "./network/udp.ts";
import type { MachineOptions } from "./options.ts";
import { maskedCrash } from "./printed.ts";
import { printing } from "./printing.ts";
import type { Exit, Process, ProcessHost } from "./process.ts";
import { type CallPosition, Progress } from "./progress.ts";
import { appSupervisor, type Life, type Supervisor } from "./supervisor.ts";

/** A process that ends by itself is started again after this long. */
const restartMs = { min: 500, max: 1_000 };
/** The timer that wakes the process. It has no name that reports could show. */
const wakeTimer = "";
/** How often a start that `startWhen` or `isHeld` has put off is tried again. */
const startPollMs = 10;
/** How often a start that waits for other containers is tried again. */
const heldPollMs = 100;
const plainStop: StopOrder = { recreates: false, usesOwnGrace: false };

/**
 * A machine lives from power-on to a power cut; the simulator then creates a new one on the same disk. At any time it is in one of
 * these states:
 * - running: `process` is set. `isTerminating` says whether it has got SIGTERM.
 * - waiting for a restart by the supervisor, or for its first start: no flag is set.
 * - killed: a fault has ended the process, and only that fault's order "start" starts the next one.
 * - finished: the process was a job, and is not started again.
 *
 * Every handler but `onKernel` does its work inside `attend`. `armedMs` is then never later than the next task of the kernel or the process.
 */
export class Machine<P extends Process = Process> implements MachineNode, ProcessHost {
  readonly id: NodeId;
  readonly isClient: boolean;
  readonly ctx: MachineContext;
  readonly files: Files;
  readonly tcp: TcpStack;
  readonly udp: UdpStack;
  readonly diskCrash: MachineNode["diskCrash"];
  readonly writtenBack: MachineNode["writtenBack"];
  readonly remainsOf: MachineNode["remainsOf"];
  life: Life | undefined;
  /** Work from outside, which is done inside the handler of its next timer. */
  readonly deferred: (() => void)[] = [];
  /** Set if only test commands open ports on it, which does not make it a server. */
  hasOnlyTestPorts = false;
  protected options: MachineOptions<P>;
  /** The tasks of TCP and of the supervisor, which go on while the process stands still. */
  protected readonly kernel: EventLoop;
  private readonly supervisor: Supervisor;
  private readonly resolver = new Resolver(this, () => this.options);
  private current: P | undefined;
  private startedMs = 0;
  /** When the wake timer is due. */
  private armedMs = Number.POSITIVE_INFINITY;
  private readonly progress: Progress;
  /** When the timer of the kernel is due, which works while the process stands still. */
  private kernelArmedMs = Number.POSITIVE_INFINITY;
  /** Gets each line that its processes print, masked. */
  onLine: ((line: string) => void) | undefined;
  /** How often the kernel has taken each segment that the process has not come to yet. */
  private readonly taken = new Map<Segment, number>();
  /** Where a process ended that had done its work for good. */
  private finished: CallPosition | undefined;
  isTerminating = false;
  private starts = 0;
  private isKilled = false;
  /** Whether the disk has never been used before this machine started. */
  private isNew = false;
  private failure: { readonly error: unknown } | undefined;

  constructor(ctx: Context, options: MachineOptions<P>) {
    this.ctx = ctx as MachineContext;
    this.isClient = options.isClient === true;
    this.supervisor = options.supervisor ?? appSupervisor(options);
    this.options = options;
    this.id = ctx.id;
    this.kernel = new EventLoop(() => this.elapsed());
    this.progress = new Progress(this.ctx);
    const model = createDiskModel(this.ctx.diskModel ?? options.diskModel ?? "strict");
    this.diskCrash = model.crash;
    this.writtenBack = model.writtenBack;
    this.remainsOf = this.hasSteps ? (...crash) => model.remainsOf(...crash, { prefersTears: true }) : model.remainsOf;
    this.files = createFiles(this, options, model);
    const send = (to: NodeId, segment: Segment): void => this.transmit(to, segment);
    this.tcp = createTcp(this, options, send, this.kernel, this.progress);
    this.udp = createUdp(this, this.tcp, send);
  }

  // What a process may use

  get isFirstStart(): boolean {
    return this.isNew && this.starts === 1;
  }
  get isStartedOnDemand(): boolean {
    return this.options.startWhen !== undefined && this.executable === undefined;
  }
  get recordsStacks(): boolean {
    return stackRecorder !== undefined && !this.isClient;
  }
  elapsed(): number {
    return this.ctx.elapsed();
  }
  get epochMs(): number {
    return this.ctx.epochMs;
  }
  now(): number {
    return this.epochMs + this.ctx.now();
  }
  draw(): number {
    return Math.floor(this.ctx.random.real() * 4_294_967_296);
  }
  get mask(): Mask | undefined {
    return this.options.mask;
  }
  log(message: string): void {
    this.ctx.log(message);
  }
  print(line: string, masked = this.mask?.(line) ?? line, source?: ContainerOutput): void {
    printing.onLine(masked, this.id);
    this.onLine?.(masked);
    const { facts = {} } = this.options;
    if (activity?.onLine(masked) === true && [...findFacts(facts, line)].length === 0) this.ctx.logInFlood(masked, source);
    else if (source === undefined) this.ctx.log(masked);
    else this.ctx.logEvent(masked, source);
    this.options.onPrint?.(masked, line);
    if (this.life !== undefined) this.life.lastLine = masked;
    this.match(() => line);
  }
  match(line: () => string): void {
    const { facts } = this.options;
    if (facts === undefined) return;
    for (const [name, data] of findFacts(facts, line())) {
      this.ctx.fact(name, data);
      this.ctx.sometimes(name);
      activity?.onFact(name);
    }
  }
  escaped(error: unknown): void {
    this.failure ??= { error };
  }

  resolve(host: string, port?: number): NodeId | undefined {
    return this.resolver.resolve(host, port);
  }
  lookUp(name: string): string | undefined {
    return this.resolver.lookUp(name);
  }
  route(host: string, port: number): Destination | undefined {
    return this.resolver.route(host, port);
  }
  isReleased(address: string): boolean {
    return this.options.addressing?.isReleased?.(address) === true;
  }
  address(id: NodeId): string {
    return this.resolver.address(id);
  }
  names(): string[] {
    return this.resolver.names();
  }
  hasRealTls(id: NodeId, name?: string): boolean {
    return this.resolver.hasRealTls(id, name);
  }

  exited(process: Process, given: Exit): void {
    if (process !== this.current) return;
    const exit = given.crash && this.mask ? { ...given, crash: maskedCrash(given.crash, this.mask) } : given;
    const { isTerminating: wasTerminating } = this;
    this.options.onExit?.(exit, wasTerminating, this);
    this.stop();
    const uptimeMs = this.elapsed() - this.startedMs;
    const followsLongHold = process.polls?.followsLongHold;
    const ended = { ...exit, followsLongHold, hasListened: process.hasListened, uptimeMs, wasTerminating, isDone: this.isDone };
    const next = this.life?.onExit(ended) ?? this.supervisor(ended, this);
    if (next === "failed") return;
    if (wasTerminating) this.reportTerminated();
    else if (next === "finished") this.finished = this.progress.mark();
    else this.scheduleRestart();
    if (this.isFinished && !this.staysDown)
      this.kernel.after(this.life?.restartDelayMs ?? restartMs.min * this.starts, () => this.restart());
  }

  // What happens to the machine

  onStart(): void {
    this.attend(() => {
      // Only the default supervisor needs to know.
      this.isNew = this.options.supervisor === undefined && this.ctx.disk.read(startedRecord) === undefined;
      if (this.isNew) {
        const drive = this.ctx.drive();
        drive.write(startedRecord, true);
        drive.sync(startedRecord);
      }
      const { startWhen } = this.options;
      if (startWhen === undefined) this.boot();
      else this.bootLater(startWhen);
    });
  }

  private bootLater(startWhen: (boot: () => void) => boolean): void {
    // A fault that has killed a container starts it too.
    if (this.executable !== undefined && (this.starts > 0 || this.isKilled)) return;
    // A failure may now be caused by another node, so it does not end the run.
    if (this.executable === undefined) this.isNew = false;
    if (!startWhen(() => this.boot())) this.kernel.after(startPollMs, () => this.bootLater(startWhen));
  }

  onMessage(from: NodeId, message: unknown): void {
    const segment = message as Segment;
    const taken = this.taken.get(segment) ?? 0;
    if (taken > 1) this.taken.set(segment, taken - 1);
    else if (taken === 1) this.taken.delete(segment);
    this.attend(() =>
      this.deliver(() => {
        if (segment.kind === "datagram") return this.udp.receive(from, segment);
        const waiting = this.tcp.nextPending({ from, segment });
        if (taken === 0) this.tcp.receive(from, segment);
        else if (waiting !== undefined) this.tcp.wake(waiting);
      }, segment),
    );
  }

  /** A request of a client in a run with local requests. */
  onRequest(request: Request): void {
    const node = this.current?.node;
    if (node?.isReady === true) this.attend(() => this.deliver(() => node.request(request)));
    else this.ctx.fail(request, `${this.id} was not running`);
  }

  /** Whether the machine wakes or restarts its process with this timer. */
  hasTimer(name: string): boolean {
    return name === wakeTimer || name === this.options.restartTimer;
  }

  onTimer(name: string): void {
    if (name === wakeTimer) this.armedMs = Number.POSITIVE_INFINITY;
    this.attend(() => {
      if (name === this.options.restartTimer) this.restart();
      for (let pending = this.tcp.nextPending(); pending !== undefined; pending = this.tcp.nextPending())
        this.deliver(() => this.tcp.wake(pending));
      for (const work of this.options.takeWork?.() ?? []) work();
      for (const work of this.deferred.splice(0)) work();
    });
  }

  /** The kernel accepts, acknowledges and sends again while the process stands still. */
  onKernel(applied: number, arrival?: { readonly from: NodeId; readonly message: unknown }): void {
    leaveHandler();
    this.progress.stopAt(applied);
    if (arrival !== undefined) this.udp.icmp.receiveInKernel(arrival.from, arrival.message as Segment);
    // A datagram needs no acknowledgement, so it just waits for the process.
    if (arrival !== undefined && (arrival.message as Segment).kind !== "datagram") {
      const segment = arrival.message as Segment;
      this.taken.set(segment, (this.taken.get(segment) ?? 0) + 1);
      this.tcp.receive(arrival.from, segment);
    }
    const pending = this.tcp.pendingCount;
    for (let task = this.kernel.takeDue(); task !== undefined; task = this.kernel.takeDue()) task.run?.();
    // No message will make the process look at a connection that has timed out.
    // The name of the timer is part of the digest.
    if (this.tcp.pendingCount > pending) this.ctx.setTimer("news", 0);
    const { next } = this.kernel;
    if (next === undefined || next === this.kernelArmedMs) return;
    this.kernelArmedMs = next;
    this.ctx.setTimer("kernel", Math.max(0, next - this.elapsed()));
  }

  /** The running process. */
  get process(): P | undefined {
    return this.current;
  }

  get witness(): CrashWitness | undefined {
    if (!this.recordsStacks) return undefined;
    return {
      waitingSite: () => stackRecorder!.siteOf(this.current?.callStack?.("waiting")),
      lossesOf: (before, after, unsynced) => findLosses(before, after, this.options.image, unsynced),
    };
  }

  get mayBeBusy(): boolean {
    return true;
  }

  get isContainer(): boolean {
    return this.options.control !== undefined;
  }

  get isSupervised(): boolean {
    return this.options.control?.isSupervised === true;
  }

  get worksDuringPause(): boolean {
    return this.options.threads?.()?.worksDuringPause === true;
  }

  get restartPolicy(): RestartPolicy | undefined {
    return this.options.control?.restartPolicy;
  }

  /** See `ContainerControl`. */
  hashOfFiles(): string | undefined {
    return this.options.control?.hashOfFiles?.(this);
  }

  get longestStopUs(): number | undefined {
    return this.options.control?.longestStopUs;
  }

  mayKill(order: ContainerKill): boolean {
    return this.current?.containers?.mayKill(order) === true;
  }

  onPowerCut(): void {
    this.options.control?.onPowerCut?.();
    this.options.onPowerCut?.();
  }

  get isExternal(): boolean {
    return this.options.isExternal === true;
  }

  /** See MachineOptions. */
  get isDone(): boolean {
    return this.options.isDone?.() === true;
  }

  get staysDown(): boolean {
    return this.isFinished && this.options.isRepeated !== true;
  }

  get isFinished(): boolean {
    return this.finished !== undefined;
  }

  get expectedExits(): MachineOptions["expectedExits"] {
    return this.executable?.expectedExits ?? this.options.expectedExits;
  }

  get executable(): MachineOptions["executable"] {
    return this.options.executable;
  }

  /** The port for clients, while the process listens on it: the declared one, or else the one that PORT names, or else its first. */
  get port(): number | undefined {
    if (this.hasOnlyTestPorts) return undefined;
    const declared = this.executable?.port;
    if (declared !== undefined) return this.tcp.listens(declared) || this.udp.ports.includes(declared) ? declared : undefined;
    const { ports } = this.tcp;
    return (ports.length > 1 ? ports.find((port) => String(port) === this.current?.env["PORT"]) : undefined) ?? ports[0];
  }

  /** Whether its process listens on the declared port. Without one: whether it has begun to listen, or has done its work. */
  get isUp(): boolean {
    if (this.executable?.port !== undefined) return this.port !== undefined;
    return this.current?.hasListened === true || this.isFinished;
  }

  onOrder(_order: string, what?: MachineOrder): void {
    if (what === undefined) return;
    if (what === "start") {
      this.attend(() => {
        this.isKilled = false;
        this.current?.containers?.release();
        if (this.current === undefined && !this.staysDown) this.boot();
      });
    } else if (what === "rejoin") this.attend(() => this.rejoin());
    else if (what === "terminate") this.attend(() => this.terminate(plainStop));
    else if (typeof what === "string") this.attend(() => this.current?.containers?.setPaused(what === "pause"));
    else if ("recreates" in what) this.attend(() => this.terminate(what));
    else if ("container" in what) this.attend(() => this.current?.containers?.killContainer(what));
    else if ("killAfter" in what) this.kill(what.killAfter);
    else if ("damage" in what) this.attend(() => what.perform(() => damageDisk(this.files, what)));
    else this.attend(() => this.deliver(() => breakConnections(this.ctx, this.tcp, what)));
  }

  /** The operator adds a removed server again, whose process may have exited for good. */
  private rejoin(): void {
    if (!this.isFinished) return;
    this.finished = undefined;
    this.restart();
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
      this.cancelRestart();
      sendResets();
      // The process may have ended in the part of the handler that never happened, and its sockets must be closed all the same.
      this.tcp.closeAll();
      this.stop();
    });
  }

  private terminate(order: StopOrder): void {
    const { control } = this.options;
    const end = (): void => {
      this.stop();
      this.reportTerminated();
    };
    // A paused container gets the order only after the end of its grace period, and must be replaced all the same.
    const isEnding = control?.stop(order, this.current, end);
    if (this.isKilled) return;
    this.isTerminating = true;
    if (this.current === undefined) this.cancelRestart();
    else if (isEnding ?? this.current.terminate()) return;
    end();
  }

  /** The fault that sent SIGTERM starts the next process. */
  private reportTerminated(): void {
    this.isTerminating = false;
    this.isKilled = true;
    this.ctx.terminated();
  }

  private scheduleRestart(): void {
    const { min, max } = restartMs;
    const { restartTimer } = this.options;
    const backoff = this.life?.backoff ?? 1;
    const delayMs = this.life?.restartDelayMs ?? this.options.restartDelayMs;
    if (delayMs !== undefined) this.kernel.after(delayMs, () => this.restart());
    else if (restartTimer === undefined) this.kernel.after(backoff * (min + (this.draw() % (max - min))), () => this.restart());
    else this.ctx.setTimer(restartTimer, this.ctx.random.integer(min, max));
  }

  /** A restart that is a task of the kernel stays, and does nothing while the machine is killed. */
  private cancelRestart(): void {
    if (this.options.restartTimer !== undefined) this.ctx.cancelTimer(this.options.restartTimer);
  }

  /** No process is started on a machine that is paused. */
  protected restart(): void {
    if (this.current !== undefined || this.isKilled || this.staysDown) return;
    const isPaused = this.progress.isStopped || this.options.threads?.()?.isProcessPaused === true;
    const waitMs = isPaused ? restartMs.min : this.life?.skipStart?.();
    if (waitMs !== undefined) this.kernel.after(waitMs, () => this.restart());
    else {
      this.life?.onRestartDue?.();
      this.boot();
    }
  }

  inspect(): unknown {
    if (this.current?.node !== undefined) {
      // The traps for ambient time and randomness apply only to protocols.
      leaveHandler();
      return this.current.node.inspect();
    }
    return { process: this.current === undefined ? "down" : "up", connections: this.tcp.open };
  }

  /** Runs `work` and all due tasks, then sets the timer for the next task. For the handlers of a node that wraps this machine. */
  attend(work: () => void): void {
    // The traps for ambient time and randomness apply only to protocols.
    leaveHandler();
    this.progress.begin();
    running.record = this.ctx.handlerRecord;
    if (stackRecorder !== undefined) stackRecorder.process = () => this.current;
    work();
    for (;;) {
      this.current?.exitIfIdle?.();
      const task = this.kernel.takeDue();
      if (task !== undefined) {
        if (task.scheduledBy > 0) this.ctx.continues(task.scheduledBy);
        if (task.run !== undefined) this.deliver(task.run);
      } else if ((this.options.threads?.()?.runDue(this.current) ?? this.current?.runDue()) !== true) break;
    }
    const never = Number.POSITIVE_INFINITY;
    const next = Math.min(this.kernel.next ?? never, this.current?.nextMs ?? never, this.options.threads?.()?.nextMs ?? never);
    // The process would never be woken, and would be blamed for a hang.
    assertInvariant(!Number.isNaN(next), "the next task of a machine has a time");
    if (next < this.armedMs) {
      this.armedMs = next;
      this.ctx.setTimer(wakeTimer, Math.max(0, next - this.elapsed()));
    }
    this.life?.onIdle();
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  /** Runs work that may call the callbacks of the process's sockets. */
  protected deliver(work: () => void, cause?: Segment): void {
    if (this.current === undefined) work();
    else this.current.deliver(work, cause);
  }

  private transmit(to: NodeId, segment: Segment): void {
    const { packetRefusal } = this.options;
    this.options.onTransmit?.(to, segment);
    const isContact = segment.kind === "connect" || segment.kind === "datagram";
    if (isContact && to !== this.id && this.ctx.servers.includes(to)) this.life?.onPeerContact();
    if (packetRefusal === undefined) this.ctx.send(to, segment);
    else this.escaped(new CannotHostError(packetRefusal));
  }

  private get hasSteps(): boolean {
    return this.executable !== undefined && !this.isClient;
  }

  private passStep(step: string, weight: number): void {
    const { current, ctx } = this;
    if (current === undefined || this.progress.isStopped) return;
    ctx.beforeStep(`${ctx.role}${current.hasListened ? "" : " starting"}: ${step}`, weight);
  }

  /** Starts the next process beside the running one. The new one must run and end its predecessor. */
  startSuccessor(): void {
    this.boot();
  }

  protected boot(): void {
    const { launch, overlay, discovery, onBoot, onProcess } = this.options;
    if (this.options.control?.takeReboot?.() === true && !this.isDone) this.life?.onReboot?.();
    if (this.life?.staysDown === true) return;
    if (this.isDone) {
      this.finished = this.progress.mark();
      return;
    }
    if (this.options.control?.isHeld?.() === true) {
      this.kernel.after(heldPollMs, () => this.restart());
      return;
    }
    if (this.options.isHeld?.() === true) {
      this.kernel.after(startPollMs, () => this.restart());
      return;
    }
    this.starts++;
    this.options.control?.beforeStart?.(this);
    // An upgrade may change the language of a role.
    if (this.executable === undefined) discovery?.executables.delete(this.id);
    else discovery?.executables.add(this.id);
    activity?.onStart(this.id, this.address(this.id), this.isClient);
    this.life?.onStart();
    onBoot?.(this.id);
    this.finished = undefined;
    this.startedMs = this.elapsed();
    this.files.steps = this.hasSteps ? new StepNames((step, weight) => this.passStep(step, weight), this.mask) : undefined;
    if (this.files.steps !== undefined) this.files.steps.onUse = (use) => this.ctx.noteDiskUse(use);
    this.files.home = home;
    this.files.deploy(overlay?.());
    const process = launch(this);
    onProcess?.(this.id, process);
    this.current = process;
    process.start();
  }

  protected stop(): void {
    const process = this.current;
    if (process !== undefined) {
      this.current = undefined;
      process.kill();
      this.tcp.closeAll();
      this.udp.closeAll();
      this.files.evict();
    }
    this.options.control?.afterStop(this);
    this.options.onStop?.();
  }
}
