/** A client of an app that is a Go program or an executable, on a machine of its own. */

import type { ClientContext, ClientPolicy, Context, Request } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Clients } from "../../common/maelstrom/client.ts";
import { LineClient } from "../../common/maelstrom/line-client.ts";
import { Machine } from "../../machine/machine.ts";
import type { MachineOptions } from "../../machine/options.ts";
import type { Process, ProcessHost } from "../../machine/process.ts";
import { Contacts } from "../contacts.ts";
import type { Readiness } from "../startup/readiness.ts";
import { type NativeLaunch, nativeNodeOf } from "./node.ts";

/** How often a client looks whether its turn has come, in ms. */
const lookEveryMs = 5;

/** A process with a standard input. */
export interface LineProcess extends Process {
  write(text: string): void;
}

export interface NativeClientOptions {
  readonly machine: Omit<MachineOptions, "launch">;
  readonly launch: NativeLaunch;
  /** Creates the process, whose standard output goes to `onLine`. */
  readonly start: (host: ProcessHost, onLine: (line: string) => void) => LineProcess;
  readonly policy: ClientPolicy;
  readonly clients: Clients;
  readonly readiness: Readiness;
}

/** The operations that such a client leaves without a response would be blamed on the servers. @throws CannotHostError */
const refuseEarlyEnd: MachineOptions["onExit"] = ({ code }, isTerminating, { id }) => {
  if (code === 0 && !isTerminating)
    throw new CannotHostError(`the client ${id} has exited with code 0; it must go on reading requests from its standard input`);
};

export class NativeClientMachine extends Machine<LineProcess> {
  private readonly own: NativeClientOptions;
  private readonly client: LineClient;
  private readonly contacts = new Contacts();

  constructor(ctx: ClientContext, own: NativeClientOptions) {
    const onLine = (line: string): void => this.client.onLine(line);
    const launch: MachineOptions<LineProcess>["launch"] = (host) => own.start(host, onLine);
    const onTransmit: MachineOptions["onTransmit"] = (to, segment) => this.contacts.onTransmit(to, segment);
    super(ctx as Context, { ...own.machine, isClient: true, isExternal: true, launch, onTransmit, onExit: refuseEarlyEnd });
    this.own = own;
    own.readiness.diagnosis.watch(this);
    this.client = new LineClient(ctx, {
      policy: own.policy,
      clients: own.clients,
      write: (text) => this.process?.write(text),
      onReady: () => own.readiness.sessions.set(ctx.id, undefined),
    });
  }

  override onRequest(request: Request): void {
    this.contacts.route = this.ctx.beginRoute();
    this.attend(() => this.client.onRequest(request));
  }

  override onTimer(name: string, data?: unknown): void {
    if (name === "fail" || name === "give up") this.attend(() => this.client.onTimer(name, data));
    else super.onTimer(name);
  }

  protected override boot(): void {
    super.boot();
    if (this.own.readiness.sessions.has(this.id)) this.init();
    else {
      this.awaitTurn();
      this.kernel.after(this.own.readiness.longestStartMs, () => this.checkReady());
    }
  }

  /** The first client begins when the servers listen, and the others when it is ready, so it may create what all of them use. */
  private awaitTurn(): void {
    const { clients, sessions, deaf } = this.own.readiness;
    if (this.id === clients[0] ? deaf.length === 0 : sessions.has(clients[0]!)) this.init();
    else this.kernel.after(lookEveryMs, () => this.awaitTurn());
  }

  private init(): void {
    const { launch, policy } = this.own;
    const node = nativeNodeOf(this, launch);
    const hasPorts = Object.keys(Object(launch.app.roles[policy.role!]).ports ?? {}).length > 0;
    const servers = this.ctx.servers.filter((server) => this.ctx.roleOf(server) === policy.role);
    this.client.init(Object.fromEntries(hasPorts ? servers.map((server) => [server, node.address(server)]) : []));
  }

  private checkReady(): void {
    const { sessions, deaf, portProblem, containerProblem, longestStartMs } = this.own.readiness;
    if (sessions.has(this.id)) return;
    const why = deaf.length > 0 ? `${deaf[0]} is not listening on any port` : `the client ${this.id} has not responded to init`;
    this.escaped(
      new CannotHostError(`the app was not ready after ${longestStartMs / 1_000} s: ${containerProblem ?? portProblem ?? why}`),
    );
  }
}
