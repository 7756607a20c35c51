/** Reads an app's definition without a cluster, by running its module on a stub machine with no network. */

import type { App } from "../common/define.ts";
import { withIdleTesters } from "../common/native-roles.ts";
import { Files } from "../machine/disk/files.ts";
import { makeImage } from "../machine/disk/image.ts";
import { memoryDisk } from "../machine/disk/memory-disk.ts";
import { EventLoop } from "../machine/loop.ts";
import { TcpStack } from "../machine/network/tcp.ts";
import { UdpStack } from "../machine/network/udp.ts";
import { AppProcess, exit, type Host } from "./app-process.ts";
import { leadGlobals } from "./globals.ts";
import type { Program } from "./program.ts";
import { makeScope } from "./scope.ts";

/** @throws what the module throws, or an error about what it exports */
export function readDefinition(program: Program): App {
  const proc = new AppProcess(nowhere(), new EventLoop(() => 0), {}, 1, program.sqlite);
  let exported: { readonly default?: unknown } | undefined;
  let failure: { readonly error: unknown } | undefined;
  proc.uncaught = () => true;
  const release = leadGlobals({ warns: false });
  try {
    proc.act(() => {
      const { values } = makeScope(proc, ["node", "main.js"], (module) => {
        exported = module;
      });
      void new Promise((done) => done(program.start(values))).catch((error: unknown) => {
        failure = { error };
      });
    });
  } finally {
    proc.die();
    release();
  }
  if (failure !== undefined && failure.error !== exit) throw failure.error;
  const app = exported?.default as Partial<App> | undefined;
  if (typeof app !== "object" || app === null) {
    throw new Error("expected `export default defineApp({ roles, operate })`, found another default export or none");
  }
  if (typeof app.roles !== "object" || app.roles === null) {
    throw new Error('the app has no `roles`; write which programs run, as in roles: { api: { entry: "../src/server.ts" } }');
  }
  return withIdleTesters(app as App);
}

/** A machine without a network, on which no time passes. */
export function nowhere(): Host {
  let randoms = 0;
  const host: Host = {
    id: "nowhere",
    isClient: true,
    resolve: () => undefined,
    lookUp: () => undefined,
    route: () => undefined,
    address: () => "10.0.0.0",
    elapsed: () => 0,
    now: () => 0,
    draw: () => Math.imul(++randoms, 0x9e37_79b9) >>> 0,
    files: new Files(memoryDisk(), "/app", () => 0, makeImage(["/app"])),
    tcp: new TcpStack({ send: () => {}, draw: () => 1 }, new EventLoop(() => 0), () => 0),
    udp: new UdpStack({
      id: "nowhere",
      resolve: () => undefined,
      address: (id) => host.address(id),
      freePort: () => host.tcp.freePort(),
      draw: () => 1,
      send: () => {},
      logEvent: () => {},
    }),
    log: () => {},
    print: () => {},
    state: () => {},
    stateDeclared: () => {},
    calledOnFile: () => {},
    answered: () => {},
    statement: () => {},
    match: () => {},
    escaped: (error) => {
      throw error;
    },
    exited: (proc) => proc.die(),
  };
  return host;
}
