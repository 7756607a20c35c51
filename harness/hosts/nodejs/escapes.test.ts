/** What leaves the simulation is named, and what cannot run in it is refused; the machine's own network and files are never touched. */

import { AsyncResource, createHook } from "node:async_hooks";
import type * as childProcess from "node:child_process";
import type * as crypto from "node:crypto";
import type * as fs from "node:fs";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import type * as http from "node:http";
import { builtinModules } from "node:module";
import net, { type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import type * as paths from "node:path";
import { join } from "node:path";
import realProcess from "node:process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { watchEscapes } from "./escapes.ts";
import { type Around, host } from "./testing/hosted.ts";

/** Kept from before any program runs, as a careless library does it. */
const kept = { setTimeout: globalThis.setTimeout, setImmediate: globalThis.setImmediate };

/** What a program prints that does this. */
async function says(work: (around: Around) => unknown): Promise<string[]> {
  const { lines, cluster } = await host(
    {
      app: async (around) => {
        try {
          around.console.log(await work(around));
        } catch (error) {
          around.console.log(String(error));
        }
      },
    },
    200,
  );
  return [...lines("app"), ...(cluster.stop === undefined ? [] : [String(cluster.stop.sentence)])];
}

describe("an escape", () => {
  it.each([
    ["a real timer", () => kept.setTimeout(() => {}, 1)],
    ["a real setImmediate", () => kept.setImmediate(() => {})],
    ["the machine's own files", () => void import("node:fs").then((own) => own.readFile("/etc/hostname", () => {}))],
    ["work in Node's thread pool", () => void import("node:crypto").then((own) => own.scrypt("a", "b", 16, () => {}))],
  ])("to %s ends the run, and says what to do", async (what, work) => {
    const sentence = (await says(work)).at(-1);
    expect(sentence).toContain(`reaches ${what}`);
    expect(sentence).toContain("which makes the run nondeterministic; ");
  });

  it("is not seen in a package's own resource, whatever its name", async () => {
    expect(await says(() => new AsyncResource("UNDICI_REQUEST").runInAsyncScope(() => "done"))).toEqual(["done"]);
  });
});

describe("what cannot be simulated", () => {
  it.each([
    ["child_process", "exec", "start the other program as a role of its own"],
    ["worker_threads", "Worker", "do the work in the process itself"],
    ["http2", "createServer", "serve http/1.1"],
  ])("node:%s may be imported, and is refused by name when it is called", async (name, call, instead) => {
    const [refusal] = await says(({ require }) => {
      const module = require<Record<string, (...args: unknown[]) => unknown>>(`node:${name}`);
      return Reflect.apply(module[call]!, undefined, ["x"]);
    });
    expect(refusal).toContain(`node:${name} cannot run in a simulated process, and ${call} was called; `);
    expect(refusal).toContain(instead);
  });

  it("leaves no builtin of Node that reaches the machine unnoticed", async () => {
    const reached = ["fs", "net", "child_process", "dgram", "worker_threads", "http2", "tls", "https", "dns"];
    const [same] = await says(({ require }) => {
      const real = reached.filter((name) => require(name) === realProcess.getBuiltinModule(name as "fs"));
      return `real: ${real.join()}`;
    });
    expect(same).toBe("real: ");
    const [unknown] = await says(({ require }) => {
      const failed: string[] = [];
      for (const name of builtinModules) {
        try {
          require(name);
        } catch {
          failed.push(name);
        }
      }
      return `cannot be imported: ${failed.join()}`;
    });
    expect(unknown).toBe("cannot be imported: ");
  });
});

describe("the machine", () => {
  let folder: string;
  let server: net.Server;
  let port: number;
  let visits = 0;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "escape-"));
    server = net.createServer((socket) => {
      visits++;
      socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    port = (server.address() as AddressInfo).port;
  });
  afterAll(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });

  it.each<[string, (around: Around, port: number) => Promise<unknown>]>([
    ["node:net", ({ require }, at) => error(require<typeof net>("node:net").connect(at, "127.0.0.1"))],
    ["node:http", ({ require }, at) => error(require<typeof http>("node:http").get(`http://127.0.0.1:${at}/`))],
    ["fetch", ({ fetch }, at) => fetch(`http://127.0.0.1:${at}/`).catch((failure) => failure.cause.code)],
    ["the real fetch", (_, at) => globalThis.fetch(`http://127.0.0.1:${at}/`).catch((failure) => failure.cause.code)],
  ])("is not reached by %s", async (_name, work) => {
    expect(await says((around) => work(around, port))).toEqual(["ECONNREFUSED"]);
    expect(visits).toBe(0);
  });

  it("has its own files, which node:fs does not see", async () => {
    const file = join(folder, "written");
    const said = await says(({ require }) => {
      const files = require<typeof fs>("node:fs");
      files.mkdirSync(folder, { recursive: true });
      files.writeFileSync(file, "here");
      files.createWriteStream(`${file}-stream`).end("here");
      void files.promises.writeFile(`${file}-later`, "here");
      return `${files.readFileSync(file, "utf8")}, ${files.existsSync("/etc/hostname")}`;
    });
    expect(said[0]).toBe("here, false");
    expect(readdirSync(folder)).toEqual([]);
    expect(existsSync(file)).toBe(false);
  });

  it("does not say where it keeps the project", async () => {
    const said = await says(({ require, console }) => {
      console.error(new Error("broken"));
      console.log(JSON.stringify({ stack: new Error("as JSON").stack }));
      return require<typeof paths>("node:path").resolve("data");
    });
    expect(said).toEqual(["Error: broken", '{"stack":"Error: as JSON"}', "/app/data"]);
  });

  it("keeps its real process unchanged", async () => {
    const before = [process.cwd(), process.title, process.exitCode, process.listenerCount("SIGTERM")];
    await says(({ process: own, require }) => {
      own.on("SIGTERM", () => {});
      own.title = "another";
      own.exitCode = 3;
      require<typeof childProcess>("node:child_process");
      own.exit();
    });
    expect([process.cwd(), process.title, process.exitCode, process.listenerCount("SIGTERM")]).toEqual(before);
  });

  it("leaks neither its randomness nor its time: a seed always gives the same values", async () => {
    const generate = ({ require, Date: OwnDate, Math: own, performance: clock, crypto: web }: Around) =>
      [
        OwnDate.now(),
        new globalThis.Date().getTime(),
        own.random(),
        globalThis.Math.random(),
        clock.now(),
        web.randomUUID(),
        require<typeof crypto>("node:crypto").randomBytes(8).toString("hex"),
      ].join(" ");
    expect(await says(generate)).toEqual(await says(generate));
  });
});

function error(emitter: NodeJS.EventEmitter): Promise<unknown> {
  return new Promise((resolve) => emitter.on("error", (failure) => resolve(failure.code)));
}

describe("the watch for escapes", () => {
  /** Node marks each promise that it follows with symbols. */
  const followsPromises = () => Object.getOwnPropertySymbols(Promise.resolve()).length > 0;

  it("makes Node follow promises only for another hook", () => {
    const other = createHook({ init() {} });
    const seen = [];
    for (const enablesOther of ["never", "before", "after"]) {
      if (enablesOther === "before") other.enable();
      const stop = watchEscapes(() => undefined);
      if (enablesOther === "after") other.enable();
      seen.push(followsPromises());
      stop();
      other.disable();
    }
    expect(seen).toEqual([false, true, true]);
  });
});

it("keeps the shared classes of sockets and agents for a program that only loads node:tls and node:https", async () => {
  const lines = await says(({ require }) => {
    const [{ connect }, { globalAgent }] = [require<typeof net>("node:net"), require<typeof http>("node:http")];
    const classes = () => [connect(1).on("error", () => {}).constructor, globalAgent.constructor];
    const before = classes();
    const [tls, https] = ["node:tls", "node:https"].map((name) => require<Record<string, unknown>>(name));
    const loaded = classes();
    void [tls!["TLSSocket"], https!["Agent"]];
    return [loaded, classes()].map((now) => now.map((one, i) => one === before[i])).join(" ");
  });
  expect(lines).toEqual(["true,true false,false"]);
});
