/** A real pod on a machine with a virtual clock, whose containers follow scripts. The kubelet always reacts in 200 ms. */

import type { ExecutableProcess } from "../../../../executables/process.ts";
import type { SpawnedExit, SpawnOptions } from "../../../../executables/tasks/spawned.ts";
import { EventLoop } from "../../../../machine/loop.ts";
import { type Connection, TcpStack } from "../../../../machine/network/tcp.ts";
import type { ContainerExit, Exit, ProcessHost } from "../../../../machine/process.ts";
import { object, podsOf, read } from "../../manifests/testing/samples.ts";
import { Pod } from "../pod.ts";

export const podAddress = "10.244.0.2";

/** What a container does at each of its starts. */
export interface Script {
  /** By default it runs for good. `start` counts from 1. */
  readonly exit?: (start: number) => { readonly afterMs: number; readonly code: number } | undefined;
  /** How long it takes to exit after its stop signal, in ms. Default: 0. Infinity: it ignores the signal. */
  readonly stopMs?: number;
  /** The result of a command, which by default succeeds at once. */
  readonly run?: (command: string, nowMs: number) => Partial<SpawnedExit> & { readonly afterMs?: number };
  /** The response to a request on port 80. */
  readonly respond?: (path: string) => string;
}

class FakeProcess {
  isDead = false;
  readonly hasListened = false;
  readonly programChanges = 0;
  readonly loop: EventLoop;
  private readonly node: FakePod;
  private readonly name: string;
  private readonly script: Script;
  private readonly onExit: (exit: Exit) => void;

  constructor(node: FakePod, name: string, script: Script, onExit: (exit: Exit) => void) {
    this.node = node;
    this.name = name;
    this.script = script;
    this.onExit = onExit;
    this.loop = new EventLoop(() => node.nowMs);
  }

  get nextMs(): number | undefined {
    return this.loop.next;
  }

  start(): void {
    const { node, name, script } = this;
    node.note(`${name} starts`);
    const exit = script.exit?.(node.timesOf(`${name} starts`).length);
    if (exit !== undefined) this.loop.after(exit.afterMs, () => this.exit(exit.code));
    if (script.respond !== undefined) node.tcp.listen(80, { accept: (connection) => this.accept(connection) });
  }

  runDue(): boolean {
    const task = this.loop.takeDue();
    task?.run?.();
    return task !== undefined;
  }

  spawn({ argv, onExit }: SpawnOptions): { kill(): void } {
    const { node, name } = this;
    const command = argv.join(" ");
    node.note(`${name} runs ${command}`);
    const { afterMs = 0, ...exit } = this.script.run?.(command, node.nowMs) ?? {};
    const task = this.loop.after(afterMs, () => onExit({ code: 0, ...exit }));
    return {
      kill(): void {
        node.note(`${name} loses ${command}`);
        task.cancel();
      },
    };
  }

  describeStop(): undefined {
    return undefined;
  }

  terminate(): void {
    const { stopMs = 0 } = this.script;
    this.node.note(`${this.name} gets SIGTERM`);
    if (Number.isFinite(stopMs)) this.loop.after(stopMs, () => this.exit(0));
  }

  kill(): void {
    if (!this.isDead) this.node.note(`${this.name} ends`);
    this.isDead = true;
    this.loop.clear();
  }

  closeFiles(): void {
    if (this.script.respond !== undefined) this.node.tcp.unlisten(80);
  }

  private exit(code: number): void {
    this.kill();
    this.onExit({ code });
  }

  private accept(connection: Connection): void {
    const respond = (request: Buffer): void => {
      const path = request.toString().split(" ")[1]!;
      this.node.note(`${this.name} serves ${path}`);
      connection.write(Buffer.from(this.script.respond!(path)));
      connection.close();
    };
    const data = (request: Buffer): void => void this.loop.after(0, () => respond(request));
    connection.end = { connected() {}, data, ended() {}, failed() {}, drained() {} };
  }
}

export class FakePod {
  nowMs = 0;
  /** Why its controller does not create it. */
  obstacle: string | undefined;
  readonly pod: Pod;
  readonly tcp: TcpStack;
  readonly processes: FakeProcess[] = [];
  /** What the life of its node was told. */
  readonly exits: ContainerExit[] = [];
  afterExit: "restart" | "failed" = "restart";
  private readonly events: (readonly [ms: number, what: string])[] = [];
  private readonly kernel = new EventLoop(() => this.nowMs);

  /** `spec`: as in a manifest, with the containers by name. An init container has `init: true`. `scripts`: by container. */
  constructor(containers: Readonly<Record<string, object>>, scripts: Readonly<Record<string, Script>> = {}, spec: object = {}) {
    let draws = 0;
    this.tcp = new TcpStack(
      { send: (_to, segment) => void this.kernel.after(0, () => this.tcp.receive("p", segment)), draw: () => ++draws },
      this.kernel,
      () => this.nowMs,
    );
    const all = Object.entries(containers).map(([name, fields]) => ({ name, image: "app:1", init: false, ...fields }));
    const listOf = (isInit: boolean): object[] => all.flatMap(({ init, ...fields }) => (init === isInit ? fields : []));
    const manifest = object("Pod", "p", { spec: { initContainers: listOf(true), containers: listOf(false), ...spec } });
    const podSpec = podsOf(read([manifest]))[0]!;
    this.pod = new Pod(this.createHost(), {
      spec: podSpec,
      mainContainer: podSpec.defaultContainer,
      nowUs: () => 1_000 * this.nowMs,
      obstacle: () => this.obstacle,
      create: () => (container, onExit) => {
        this.processes.push(new FakeProcess(this, container.name, scripts[container.name] ?? {}, onExit));
        return this.processes.at(-1) as unknown as ExecutableProcess;
      },
      publish: ({ isServing, isTerminating }) =>
        this.note(`${isServing ? "serving" : "not serving"}${isTerminating ? ", terminating" : ""}`),
      onFailure: ({ name }) => this.note(`${name} fails`),
      onCompleted: () => this.end("completed"),
    });
    this.pod.start();
  }

  note(what: string): void {
    this.events.push([this.nowMs, what]);
  }

  /** In ms. */
  timesOf(what: string): number[] {
    return this.events.flatMap(([ms, one]) => (one === what ? ms : []));
  }

  /** Lines such as "400 main starts", from this time on. */
  since(fromMs: number, pattern = /./): string[] {
    return this.events.flatMap(([ms, what]) => (ms >= fromMs && pattern.test(what) ? `${ms} ${what}` : []));
  }

  runUntil(untilMs: number): this {
    const { kernel, pod } = this;
    while (!pod.isDead) {
      const task = kernel.takeDue();
      task?.run?.();
      if (task !== undefined || pod.runDue()) continue;
      const nextMs = Math.min(kernel.next ?? Number.POSITIVE_INFINITY, pod.nextMs ?? Number.POSITIVE_INFINITY);
      if (nextMs > untilMs) break;
      this.nowMs = nextMs;
    }
    this.nowMs = untilMs;
    return this;
  }

  /** As its machine does. */
  delete(usesOwnGrace = true): this {
    if (!this.pod.delete({ recreates: true, usesOwnGrace }, () => this.end("stopped"))) this.end("stopped");
    return this;
  }

  kill(container?: string, choice = 0): this {
    this.pod.killContainer({ container, choice });
    return this;
  }

  private end(what: string): void {
    this.note(what);
    this.pod.kill();
  }

  private createHost(): ProcessHost {
    const host = {
      id: "p",
      tcp: this.tcp,
      ctx: { logEvent() {} },
      files: { evict() {} },
      life: {
        onContainerRestart() {},
        onContainerExit: (exit: ContainerExit) => {
          this.exits.push(exit);
          return this.afterExit;
        },
      },
      elapsed: () => this.nowMs,
      draw: () => 0,
      address: () => podAddress,
      route: (address: string, port: number) => (address === podAddress ? { node: "p", port, address } : undefined),
    };
    return host as unknown as ProcessHost;
  }
}
