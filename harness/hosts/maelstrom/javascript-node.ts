/** Connects a Node.js process to the wire of a Maelstrom node. */

import type { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { format } from "node:util";
import { leaveHandler } from "../../sim/contract/guards.ts";
import type { Decoder } from "../../worlds/message-names.ts";
import { running } from "../machine/loop.ts";
import type { Process } from "../machine/process.ts";
import { isMutated } from "../nodejs/acts.ts";
import type { AppProcess } from "../nodejs/app-process.ts";
import { type NodeMachineOptions, NodeProcess } from "../nodejs/node-process.ts";
import { parameters } from "../nodejs/program.ts";
import { mayNodeExit, type NodeRuntime } from "./simulated-node.ts";
import { moduleLine, type Wire } from "./wire.ts";

interface Streams {
  readonly stdin: Readable;
  readonly stdout: Writable;
}

/** `optionsNow` is called at each start, as the node's version may have changed. */
export function javaScriptNode(optionsNow: () => NodeMachineOptions): NodeRuntime<NodeProcess> {
  return {
    write({ app }, text) {
      // In a turn of its own, as a pipe gives no line in the middle of the program's code.
      app.after(0, () => app.input.push(text)).follows = running.record;
    },
    inspect({ app }) {
      // The traps for ambient time and randomness apply only to protocols.
      leaveHandler();
      const states: object[] = [];
      app.look(() => app.emit("seedquake:inspect", (state: object) => states.push(state)));
      return states[0];
    },
    machineOptions: (wire) => ({
      image: optionsNow().image,
      overlay: () => optionsNow().overlay?.(),
      launch(host) {
        const { program, ...options } = optionsNow();
        const start = (values: readonly unknown[]): unknown => {
          attach(
            node.app,
            wire,
            values[parameters.indexOf("process")] as Streams,
            values[parameters.indexOf("console")] as object,
          );
          return program.start(values);
        };
        const node = new NodeProcess(host, { ...options, program: { ...program, start }, hasWire: true });
        return node;
      },
      mustKeepRunning: true,
      onExit(exit, isTerminating) {
        // The supervisor judges a crash.
        if (exit.crash === undefined && !mayNodeExit(exit, isTerminating)) wire.exited(exit.code);
        else if (!isTerminating) wire.quit();
      },
    }),
  };
}

/** The `decodeMessage` of a process that uses `seedquake/node`, if it has one. */
export function decoderOf(process: Process | undefined): Decoder | undefined {
  if (!(process instanceof NodeProcess)) return undefined;
  const { app } = process;
  const decoders: Decoder[] = [];
  app.look(() => app.emit("seedquake:decoder", (decoder: Decoder) => decoders.push(decoder)));
  return decoders[0] && ((...args) => app.look(() => decoders[0]!(...args)));
}

function attach(proc: AppProcess, wire: Wire, { stdin, stdout }: Streams, console: object): void {
  const log = proc.writeOutput;
  let rest = "";
  // A write may end in the middle of a character.
  const decoder = new StringDecoder();
  const print = (data: string | Buffer): void => {
    if (wire.usesModule && !data.toString().startsWith(`\n${moduleLine}`)) {
      log(Buffer.from(data));
      return;
    }
    const lines = (rest + decoder.write(data)).split("\n");
    rest = lines.pop()!;
    if (proc.dead) return;
    proc.hasListened = true;
    for (const line of lines) wire.heard(line);
  };
  proc.writeOutput = print;
  proc.hasIndependentTimers = true;
  wire.isLeftOut = (word, name) => isMutated(proc, word, undefined, name);
  stdout._write = (chunk, _encoding, done) => {
    print(chunk);
    done();
  };
  for (const name of ["log", "info", "debug"]) Reflect.set(console, name, (...args: unknown[]) => print(`${format(...args)}\n`));
  // A program that iterates over its input waits for it, although the stream does not flow.
  proc.handles.add(() => stdin.listenerCount("readable") + stdin.listenerCount("data") > 0);
  wire.started();
}
