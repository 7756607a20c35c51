/**
 * A Maelstrom node in JavaScript. It runs on a simulated machine, with its standard input and output connected to the cluster's
 * network.
 */

import type { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { format } from "node:util";
import type { Segment } from "../machine/network/tcp.ts";
import type { AppProcess } from "../nodejs-host/app-process.ts";
import { Machine, type MachineOptions } from "../nodejs-host/machine.ts";
import { parameters } from "../nodejs-host/program.ts";
import type { Context, MembershipChange, NodeId, Request } from "../protocol.ts";
import type { MachineContext, MachineOrder } from "../sim/contract/machine.ts";
import { CannotHostError } from "../sim/contract/violation.ts";
import { type Shared, Wire } from "./wire.ts";

interface Streams {
  readonly stdin: Readable;
  readonly stdout: Writable;
}

export class SimulatedNode extends Machine {
  readonly wire: Wire;
  private readonly optionsNow: () => MachineOptions;
  private hasSignal = false;

  /** `optionsNow` is called at each start, as the node's version may have changed. */
  constructor(ctx: Context, optionsNow: () => MachineOptions, shared: Shared) {
    super(ctx as Context<Segment>, optionsNow());
    this.optionsNow = optionsNow;
    // In a turn of its own, as a pipe gives no line in the middle of the program's code.
    this.wire = new Wire(ctx as MachineContext, shared, (line) => {
      const { proc } = this;
      proc?.after(0, () => proc.input.push(`${line}\n`));
    });
  }

  override onMessage(from: NodeId, message: unknown): void {
    this.attend(() => this.wire.receive(from, message));
  }

  onMembershipChange(request: Request<MembershipChange>): void {
    this.attend(() => this.wire.requestChange(request));
  }

  override onTimer(name: string, data?: unknown): void {
    if (name === "") super.onTimer(name);
    else this.attend(() => void this.wire.onTimer(name, data));
  }

  /** Its messages are no segments of TCP. */
  override onKernel(applied: number): void {
    super.onKernel(applied);
  }

  override onOrder(order: string, what?: MachineOrder): void {
    if (what === "terminate") this.hasSignal = true;
    super.onOrder(order, what);
  }

  override exited(proc: AppProcess, code: number, error?: unknown): void {
    const isUnasked = proc === this.proc && !this.hasSignal;
    if (isUnasked && error === undefined) this.wire.exited(code);
    super.exited(proc, code, error);
    if (isUnasked && error !== undefined) this.escaped(error as Error);
  }

  /** Its network carries only Maelstrom's messages. */
  protected override transmit(): void {
    const sentence = `${this.id} sends data over a socket, but a simulated program has only its standard input and output; test it as an app instead`;
    this.escaped(new CannotHostError(sentence));
  }

  protected override boot(): void {
    const { program, ...options } = this.optionsNow();
    const start = (values: readonly unknown[]): unknown => {
      this.attach(values[parameters.indexOf("process")] as Streams, values[parameters.indexOf("console")] as object);
      return program.start(values);
    };
    this.options = { ...options, program: { ...program, start } };
    super.boot();
  }

  protected override stop(): void {
    super.stop();
    this.wire.stopped();
  }

  private attach({ stdin, stdout }: Streams, console: object): void {
    const { proc } = this;
    let rest = "";
    // A write may end in the middle of a character.
    const decoder = new StringDecoder();
    const print = (data: string | Buffer): void => {
      const lines = (rest + decoder.write(data)).split("\n");
      rest = lines.pop()!;
      if (proc !== this.proc) return;
      proc!.hasListened = true;
      for (const line of lines) this.wire.heard(line);
    };
    proc!.writeOutput = print;
    stdout._write = (chunk, _encoding, done) => {
      print(chunk);
      done();
    };
    for (const name of ["log", "info", "debug"])
      Reflect.set(console, name, (...args: unknown[]) => print(`${format(...args)}\n`));
    // A program that iterates over its input waits for it, although the stream does not flow.
    proc!.handles.add(() => stdin.listenerCount("readable") + stdin.listenerCount("data") > 0);
    this.hasSignal = false;
    this.wire.started();
  }
}
