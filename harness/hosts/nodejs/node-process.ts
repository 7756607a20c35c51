/** Node.js as the process of a simulated machine. */

import type { NodeId } from "../../protocol.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import type { MachineEvent, Statement } from "../../sim/model/trace.ts";
import { activity } from "../machine/activity.ts";
import type { Crash } from "../machine/crash.ts";
import type { Files } from "../machine/disk/files.ts";
import { home } from "../machine/disk/folders.ts";
import { EventLoop, running } from "../machine/loop.ts";
import type { Destination } from "../machine/network/addressing.ts";
import type { Segment, TcpStack } from "../machine/network/tcp.ts";
import type { UdpStack } from "../machine/network/udp.ts";
import type { MachineOptions } from "../machine/options.ts";
import { describeExit, type Process, type ProcessHost } from "../machine/process.ts";
import { blameAddOn } from "./add-ons/refusal.ts";
import { AppProcess, exit, type Host, type InstrumentHooks } from "./app-process.ts";
import { noteWork } from "./diagnostics/attribution.ts";
import { recordFatalError } from "./diagnostics/limits.ts";
import { blameMissingPackage, notePrinted } from "./diagnostics/missing-package.ts";
import { notice } from "./diagnostics/notices.ts";
import { blameSocket } from "./diagnostics/socket-errors.ts";
import { FailureTracker, failureBehind, isProgrammingError } from "./fault-errors.ts";
import { blameAbsent, blameLack } from "./lacking.ts";
import { lineOfError } from "./places.ts";
import type { Program } from "./program.ts";
import { asRequest } from "./request-context.ts";
import { RoleNode } from "./role-node.ts";
import { type ClusterPart, makeScope } from "./scope.ts";

export interface NodeProcessOptions {
  readonly program: Program;
  /** Called at each start. */
  readonly env: () => Readonly<Record<string, string | undefined>>;
  readonly argv?: readonly string[];
  /** The path of its entry on the simulated disk. */
  readonly entry?: string;
  /** Called for each file or module that the program does not find. */
  readonly missed?: AppProcess["missed"];
  readonly instruments?: InstrumentHooks | undefined;
  readonly onStatement?: ((statement: Statement) => void) | undefined;
  /** Whether `runNode` speaks on the standard input and output, as in a Maelstrom node. */
  readonly hasWire?: boolean;
  /** Called in the process when its entry has been evaluated. */
  readonly onLoaded?: () => void;
  /** Gets the exit in place of the machine, and must stop the process. For a setup, whose result is its exit. */
  readonly takeExit?: (code: number, error: unknown) => void;
}

/** A machine that runs Node.js. */
export type NodeMachineOptions = NodeProcessOptions & Omit<MachineOptions, "launch">;

/** The options of the machine `id`, which runs this program under Node.js and reports to the program's `instruments`. */
export function withNode(id: NodeId, options: NodeMachineOptions): MachineOptions<NodeProcess> {
  const { instruments } = options;
  const launch = (machine: ProcessHost): NodeProcess => new NodeProcess(machine, options);
  if (instruments === undefined) return { ...options, launch };
  const start = instruments.directedStarts.get(id);
  return {
    ...options,
    launch,
    takeWork: () => instruments.takeWork(id),
    onFileAccess: (file, how) => instruments.touchedFile(file, how),
    ...(start !== undefined && {
      startWhen(boot) {
        if (start.operation !== undefined) asRequest(start.operation, boot);
        return start.operation !== undefined;
      },
      onExit(ending) {
        if (ending.code !== 0 || ending.crash !== undefined) start.failure ??= describeExit(ending);
      },
    }),
  };
}

/** Connects an `AppProcess` to its machine: it is the `Process` of the machine, and the `Host` of the simulated built-in modules. */
export class NodeProcess implements Process, Host {
  readonly id: NodeId;
  readonly isClient: boolean;
  readonly instruments: InstrumentHooks | undefined;
  readonly files: Files;
  readonly tcp: TcpStack;
  readonly udp: UdpStack;
  readonly app: AppProcess;
  /** What the program's entry exports. */
  exports: object | undefined;
  private readonly roleNode: RoleNode | undefined;
  private readonly machine: ProcessHost;
  private readonly options: NodeProcessOptions;
  /** The first error with which it has left the simulation. */
  private escape: unknown;

  constructor(machine: ProcessHost, options: NodeProcessOptions) {
    this.machine = machine;
    this.options = options;
    this.id = machine.id;
    this.isClient = machine.isClient;
    this.instruments = options.instruments;
    this.files = machine.files;
    this.tcp = machine.tcp;
    this.udp = machine.udp;
    const loop = new EventLoop(() => machine.elapsed());
    // Random, so that a pid file from before a power cut does not name the new process.
    const pid = 100 + (machine.draw() % 4_000_000);
    const variables = Object.entries({ NODE_ENV: "production", TZ: "UTC", HOSTNAME: this.id, ...options.env() }).filter(
      ([, value]) => value !== undefined,
    );
    this.app = new AppProcess(this, loop, Object.fromEntries(variables) as Record<string, string>, pid, options.program.sqlite);
    this.app.failures = new FailureTracker(machine);
    if (options.missed !== undefined) this.app.missed = options.missed;
    this.roleNode = options.hasWire === true || this.isClient ? undefined : new RoleNode(this.app, machine.ctx);
    this.app.nodeHost = this.roleNode;
    this.instruments?.started(this.app);
  }

  // What the machine calls

  get env(): Process["env"] {
    return this.app.env;
  }
  get hasListened(): boolean {
    return this.app.hasListened;
  }
  get isDead(): boolean {
    return this.app.dead;
  }
  get node(): Process["node"] {
    return this.roleNode?.isUsed === true ? this.roleNode : undefined;
  }
  get nextMs(): number | undefined {
    return this.app.loop.next;
  }
  get timers(): Process["timers"] {
    return this.app.loop.referencedTasks;
  }
  get polls(): Process["polls"] {
    return this.isClient ? undefined : this.app.polls;
  }

  start(): void {
    const { app } = this;
    const { program, argv = [], entry = `${home}/main.js`, onLoaded } = this.options;
    const keep = (module: object): void => {
      this.exports = module;
    };
    const load = (part: ClusterPart): void => {
      const { values } = makeScope(app, ["/usr/local/bin/node", entry, ...argv], keep, part);
      void Promise.resolve(program.start(values)).then(
        () => {
          app.isLoading = false;
          onLoaded?.();
        },
        (error: unknown) => app.threw(error, false),
      );
    };
    app.act(() => load({ startWorker: load }));
  }

  deliver(work: () => void, cause?: Segment): void {
    if (cause !== undefined) Object.assign(this.app.loop, { occasion: cause, follows: running.record });
    this.app.failures?.onTurn();
    this.app.act(work);
  }

  runDue(): boolean {
    const { app } = this;
    const task = app.loop.takeDue();
    if (task === undefined) {
      app.loop.occasion = undefined;
      app.loop.follows = 0;
      app.failedSocket = undefined;
      return false;
    }
    if (task.scheduledBy > 0) this.continues(task.scheduledBy);
    noteWork(task.follows);
    app.failures?.onTurn(task);
    if (task.run !== undefined) app.act(task.run);
    return true;
  }

  /** A client waits for its next operation. */
  exitIfIdle(): void {
    if (!this.isClient) this.app.endIfIdle();
  }

  /** Without a listener for SIGTERM the process dies at once, and its `exit` listeners do not run. */
  terminate(): boolean {
    let isHandled = true;
    if (this.roleNode !== undefined) this.roleNode.awaitsRequests = false;
    this.app.act(() => {
      isHandled = this.app.emit("SIGTERM", "SIGTERM", 15);
    });
    return isHandled;
  }

  kill(): void {
    this.app.die();
  }

  // What the built-in modules call

  elapsed(): number {
    return this.machine.elapsed();
  }
  now(): number {
    return this.machine.now();
  }
  draw(): number {
    return this.machine.draw();
  }
  resolve(host: string, port?: number): NodeId | undefined {
    return this.machine.resolve(host, port);
  }
  lookUp(name: string): string | undefined {
    return this.machine.lookUp(name);
  }
  route(host: string, port: number): Destination | undefined {
    return this.machine.route(host, port);
  }
  address(id: NodeId): string {
    return this.machine.address(id);
  }
  hasRealTls(id: NodeId, name?: string): boolean {
    return this.machine.hasRealTls(id, name);
  }
  isReleased(address: string): boolean {
    return this.machine.isReleased?.(address) === true;
  }
  log(message: string, event?: MachineEvent): void {
    if (event === undefined) this.machine.log(message);
    else this.machine.ctx.logEvent(message, event);
  }
  print(line: string): void {
    this.machine.print(line);
    notePrinted(this.app, line);
    blameAbsent(this.app, line);
  }
  match(line: () => string): void {
    this.machine.match(line);
  }
  escaped(error: Error): void {
    this.escape ??= error;
    this.machine.escaped(error);
  }
  state(what: string, data?: object): void {
    this.machine.ctx.fact(what, data);
  }
  stateDeclared(name: string, data: object): void {
    this.machine.ctx.fact(name, data);
    this.machine.ctx.sometimes(name);
    activity?.onFact(name);
  }
  calledOnFile(what: string): void {
    this.machine.ctx.calledOnFile(what);
  }
  answered(request: string, status: number, body?: object): void {
    this.instruments?.responded();
    this.machine.ctx.answered(request, status, body);
  }
  statement(statement: Statement): void {
    this.options.onStatement?.(statement);
    this.machine.ctx.statement(this.instruments?.statement(this.id, statement) ?? statement);
  }
  continues(record: number): void {
    this.machine.ctx.continues(record);
  }

  exited(app: AppProcess, code: number, error?: unknown): void {
    const { takeExit } = this.options;
    if (app.dead) return;
    if (takeExit !== undefined) {
      takeExit(code, error);
      return;
    }
    blameAddOn(app, error);
    blameLack(app, error);
    blameMissingPackage(app, code, error);
    recordFatalError(app, error);
    blameSocket(app, error);
    const sourceLine = lineOfError(error);
    app.origin = sourceLine;
    if (code !== 0 && this.mayDependOnNodeEnv(error))
      notice(
        "possible-cause",
        `${this.id} failed to start with NODE_ENV=production, which is preset; if that is the cause, set it in the role's \`env\`, or unset it there with NODE_ENV: undefined`,
        sourceLine,
      );
    const crash = error === undefined ? undefined : crashOf(error, sourceLine);
    this.machine.exited(this, { code, crash, thrown: error, ...(code !== 0 && app.failures?.explain(error)) });
  }

  /** Whether a failure is one of the first start, before any fault and with no other known cause, under the preset NODE_ENV. */
  private mayDependOnNodeEnv(error: unknown): boolean {
    return (
      this.machine.isFirstStart &&
      this.machine.ctx.isCalm &&
      !this.hasListened &&
      !this.isClient &&
      this.node === undefined &&
      !((this.escape ?? error) instanceof CannotHostError) &&
      (error as NodeJS.ErrnoException | undefined)?.code !== "MODULE_NOT_FOUND" &&
      !("NODE_ENV" in this.options.env())
    );
  }
}

function crashOf(error: unknown, sourceLine: string | undefined): Crash {
  const isOwn = failureBehind(error) === undefined;
  return {
    message: describe(error),
    sourceLine,
    // Like SIGPIPE, a system error that nothing handles is no choice of the program, so SIGTERM does not excuse it.
    isException: !isOwn || !(error instanceof Error && "syscall" in error),
    isAccidental: isOwn && isProgrammingError(error),
    isAssertion: isOwn && error instanceof Error && error.name === "AssertionError",
  };
}

function describe(error: unknown): string {
  return error === exit ? "process.exit" : error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
