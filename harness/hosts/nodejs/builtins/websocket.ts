/**
 * Implements the global WebSocket with the client of the package ws, loaded into the simulated process. It therefore exists, and
 * behaves the same, on every version of Node.
 */

import type { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, join } from "node:path";
import { compileFunction } from "node:vm";

type Client = new (...args: unknown[]) => EventEmitter & { binaryType: string; readonly readyState: number };

/** Node.js waits this long for the response to a handshake. The package itself would wait forever. */
const handshakeTimeoutMs = 300_000;

const compiled = new Map<string, ReturnType<typeof compileFunction>>();

function compile(name: string): ReturnType<typeof compileFunction> {
  if (!compiled.has(name)) {
    const code = readFileSync(join(dirname(createRequire(import.meta.url).resolve("ws")), "lib", `${name}.js`), "utf8");
    // A program may load the same files. Under their paths, these frames would count as its own, and hide the line that has sent a message.
    const filename = `seedquake:ws/${basename(name)}.js`;
    compiled.set(name, compileFunction(code, ["module", "require", "process"], { filename }));
  }
  return compiled.get(name)!;
}

function loadClient(builtin: (name: string) => unknown): Client {
  const modules = new Map<string, { exports: unknown }>();
  const own = { env: { WS_NO_BUFFER_UTIL: "1", WS_NO_UTF_8_VALIDATE: "1" }, nextTick: process.nextTick };
  const require = (name: string): unknown => {
    if (isBuiltin(name)) return builtin(name);
    if (!modules.has(name)) {
      modules.set(name, { exports: {} });
      compile(name)(modules.get(name), require, own);
    }
    return modules.get(name)!.exports;
  };
  return class WebSocket extends (require("./websocket") as Client) {
    constructor(...[url, protocols, options]: unknown[]) {
      const isInit = typeof protocols === "object" && protocols !== null && !Array.isArray(protocols);
      const own = { handshakeTimeout: handshakeTimeoutMs, ...(isInit ? protocols : (options as object | undefined)) };
      super(url, isInit ? [] : protocols, own);
      this.binaryType = "blob";
      // By the standard, an error that nobody listens for is not thrown.
      this.on("error", () => {});
    }
  };
}

/** Loads the package when the class is first used, as most programs never do. */
export function makeWebSocket(builtin: (name: string) => unknown): unknown {
  let loaded: Client | undefined;
  const client = (): Client => (loaded ??= loadClient(builtin));
  return new Proxy(function WebSocket() {}, {
    get: (_, name) => Reflect.get(client(), name) as unknown,
    construct: (_, args, type) => Reflect.construct(client(), args, type) as object,
  });
}
