/** The client of the package ws, loaded into a simulated process. It does the handshake and the framing of a WebSocket. */

import type { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, join } from "node:path";
import { compileFunction } from "node:vm";

export interface WsClient extends EventEmitter {
  readonly protocol: string;
  readonly extensions: string;
  readonly bufferedAmount: number;
  /** Exists once the socket is open. It emits "conclude" for a close frame, after all earlier messages. */
  readonly _receiver: EventEmitter;
  send(data: unknown): void;
  close(code?: number, reason?: string): void;
  terminate(): void;
}

export type WsClientClass = new (url: string, protocols: readonly string[], options: object) => WsClient;

const compiled = new Map<string, ReturnType<typeof compileFunction>>();

function compile(name: string): ReturnType<typeof compileFunction> {
  if (!compiled.has(name)) {
    const code = readFileSync(join(dirname(createRequire(import.meta.url).resolve("ws")), "lib", `${name}.js`), "utf8");
    // A program may load the same files. Under their paths, these frames would count as its own, and hide the line that has sent a message.
    const filename = `seedquake:ws/${basename(name)}.js`;
    compiled.set(name, compileFunction(code, ["module", "require", "process", "setTimeout"], { filename }));
  }
  return compiled.get(name)!;
}

/** The package's only timer limits the closing handshake. That is the policy's task, so the timer is never set. */
const noTimer = (): void => {};

export function loadWsClient(builtin: (name: string) => unknown): WsClientClass {
  const modules = new Map<string, { exports: unknown }>();
  const own = { env: { WS_NO_BUFFER_UTIL: "1", WS_NO_UTF_8_VALIDATE: "1" }, nextTick: process.nextTick };
  const require = (name: string): unknown => {
    if (isBuiltin(name)) return builtin(name);
    if (!modules.has(name)) {
      modules.set(name, { exports: {} });
      compile(name)(modules.get(name), require, own, noTimer);
    }
    return modules.get(name)!.exports;
  };
  return require("./websocket") as WsClientClass;
}
