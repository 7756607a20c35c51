/** Sockets and the life of a process. Each program runs on the simulator, and as a real process on loopback that gets real signals. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { createInterface } from "node:readline";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import { type Around, host, type Main } from "../testing/hosted.ts";

const ms = 1_000;
/** Evaluates CommonJS source as a hosted program. */
const hosted =
  (source: string): Main =>
  (around: Around) =>
    new Function("require", "process", "console", "setTimeout", source)(
      around.require,
      around.process,
      around.console,
      around.setTimeout,
    );

function startReal(source: string) {
  const child = spawn(process.execPath, ["-e", source], { stdio: ["ignore", "pipe", "ignore"] });
  const lines: string[] = [];
  const output = createInterface({ input: child.stdout }).on("line", (line) => lines.push(line));
  return { child, lines, output, closed: once(child, "close") };
}

const serving = (onSocket: string, port: number, options = "{}"): string => `
  const server = require("net").createServer(${options}, (socket) => { socket.on("error", () => {}); ${onSocket} });
  server.listen(${port}, "127.0.0.1", () => console.log(server.address().port));`;

/** Collects what a socket says until it closes. */
function hear(socket: net.Socket, done: (heard: string) => void): void {
  let heard = "";
  socket.on("data", (bytes) => (heard += bytes)).on("end", () => (heard += " end"));
  socket.on("error", (error: NodeJS.ErrnoException) => (heard += ` ${error.code}`)).on("close", () => done(heard));
}

const caller: Main = ({ require, console }) => {
  const socket = require<typeof net>("node:net").connect(7, "server");
  socket.write("hello");
  hear(socket, (heard) => console.log(heard));
};
const killAt = (atMs: number) => (cluster: Cluster) => cluster.at(atMs * ms, () => cluster.crash("kill", "server", "process"));

describe.skipIf(process.platform !== "linux")("as on Linux", () => {
  it.each([
    ["ends its sockets", "{}", 'socket.once("data", () => socket.write("half"))', "half end"],
    ["resets a socket with unread data", "{ pauseOnConnect: true }", 'socket.write("half")', "half ECONNRESET"],
  ])(
    "a killed process %s",
    async (_, options, onSocket, heard) => {
      const { child, output, closed } = startReal(serving(onSocket, 0, options));
      const socket = net.connect(Number((await once(output, "line"))[0]), "127.0.0.1");
      const real = new Promise((done) => hear(socket, done));
      await Promise.all([once(socket, "data"), new Promise((done) => socket.write("hello", done))]);
      child.kill("SIGKILL");
      await closed;
      const { lines } = await host({ server: hosted(serving(onSocket, 7, options)), client: caller }, 200, killAt(100));
      expect([await real, ...lines("client")]).toEqual([heard, heard]);
    },
    30_000,
  );

  it("a stopped process accepts, takes a few megabytes, and reads them all when it goes on", async () => {
    const counter = 'let n = 0; socket.on("data", (b) => (n += b.length)).on("end", () => console.log(n))';
    const [piece, pieces] = [Buffer.alloc(2 ** 18), 64];
    const flood = (socket: net.Socket): { taken: number } => {
      const count = { taken: 0 };
      const next = (): void => void socket.write(piece, () => (++count.taken < pieces ? next() : socket.end()));
      next();
      return count;
    };
    const { child, output, closed } = startReal(serving(counter, 0));
    try {
      const [port] = await once(output, "line");
      child.kill("SIGSTOP");
      const socket = net.connect(Number(port), "127.0.0.1");
      await once(socket, "connect");
      const count = flood(socket);
      // The flood has come to a halt when the same piece is waiting at two looks in a row.
      const looks: number[] = [];
      await expect.poll(() => looks.push(count.taken) > 1 && looks.at(-2) === count.taken).toBe(true);
      expect(count.taken).toBeLessThan(pieces);
      child.kill("SIGCONT");
      expect(await once(output, "line")).toEqual([String(2 ** 24)]);
    } finally {
      child.kill("SIGKILL");
      await closed;
    }
    const client: Main = ({ require, console, setTimeout }) =>
      setTimeout(() => {
        const count = flood(require<typeof net>("node:net").connect(7, "server"));
        setTimeout(() => console.log(count.taken / 4, "MiB"), 8_000);
      }, 20);
    const { lines } = await host({ server: hosted(serving(counter, 7)), client }, 11_000, (cluster) => {
      cluster.at(10 * ms, () => cluster.pause("pause", "server"));
      cluster.at(9_000 * ms, () => cluster.resume("pause", "server"));
    });
    expect([...lines("client"), lines("server").at(-1)]).toEqual(["3 MiB", String(2 ** 24)]);
  });

  const farewell = 'for (const name of ["beforeExit", "exit"]) process.on(name, (code) => console.log(name, code));';
  it.each([
    [
      "has nothing left to do",
      'setTimeout(() => console.log("never"), 60000).unref(); process.exitCode = 3; server.close();',
      false,
    ],
    ["closes its server on SIGTERM", 'process.on("SIGTERM", (name) => server.close(() => console.log(name)));', true],
    ["has no listener for SIGTERM", "", true],
    [
      "exits while a write is with the thread pool",
      'require("fs").write(1, "last\\n", () => {}); process.removeAllListeners("exit"); process.exit(0);',
      false,
    ],
  ])(
    "a server that %s",
    async (_, rest, isSignalled) => {
      const source = `${farewell} const server = require("net").createServer().listen(0, "127.0.0.1", () => { ${rest} console.log("up"); });`;
      const real = startReal(source);
      if (isSignalled) real.output.once("line", () => real.child.kill("SIGTERM"));
      await real.closed;
      const { lines } = await host({ server: hosted(source) }, 400, (cluster) => {
        if (isSignalled) cluster.at(100 * ms, () => cluster.terminate("term", "server", 200 * ms, () => {}));
      });
      expect(lines("server").slice(1)).toEqual(real.lines);
    },
    30_000,
  );
});

describe("the kernel", () => {
  it("delivers what it has taken after the process has exited, over a network that loses", async () => {
    const server = hosted(serving('socket.once("data", () => socket.write("bye", () => process.exit(0)))', 7));
    for (let seed = 1; seed <= 8; seed++) {
      const lossy = (cluster: Cluster) =>
        cluster.at(2_500, () => cluster.degradeLink("loss", { from: "server", to: "client" }, { lossPpm: 300_000 }));
      expect((await host({ server, client: caller }, 4_000, lossy, seed)).lines("client")).toEqual(["bye end"]);
    }
  });

  const respondsInTwoParts = hosted(
    serving('socket.once("data", () => { socket.write("a"); console.log("between"); socket.end("b"); })', 7),
  );
  const afterFirst = (cluster: Cluster, then: () => void): void =>
    cluster.watch("fault", { place: "after", what: "send", name: "data", nth: 1 }, (node) => node === "server", then);

  it("never sends what a killed process had not come to", async () => {
    const { lines } = await host({ server: respondsInTwoParts, client: caller }, 2_000, (cluster) =>
      afterFirst(cluster, () => cluster.crash("kill", "server", "process")),
    );
    expect(lines("client")).toEqual(["a end"]);
  });

  it("holds back what a paused process has not come to, and does not time out meanwhile", async () => {
    const { printed } = await host({ server: respondsInTwoParts, client: caller }, 10_000, (cluster) => {
      afterFirst(cluster, () => cluster.pause("pause", "server"));
      cluster.at(9_000 * ms, () => cluster.resume("pause", "server"));
    });
    expect(printed("client")).toEqual(["9001 ab end"]);
  });
});

it("an HTTP server that closes ends its idle connections in an order that does not depend on memory", async () => {
  const server = hosted(`const server = require("http").createServer((_, answer) => answer.end()).listen(80);
    setTimeout(() => server.close(), 100);`);
  const client = hosted(`for (let i = 0; i < 8; i++) {
    const socket = require("net").connect(80, "server").on("end", () => console.log(i)).resume();
    socket.write("GET / HTTP/1.1\\r\\nHost: server\\r\\n\\r\\n");
  }`);
  for (let run = 0; run < 3; run++) expect((await host({ server, client }, 200)).lines("client").join("")).toBe("01234567");
});

describe("a process", () => {
  it("stays down once it has done its job, and is started again if the job fails", async () => {
    const { lines } = await host(
      { done: hosted('console.log("ran")'), failed: hosted('console.log("ran"); process.exitCode = 1') },
      2_100,
    );
    expect([lines("done").length, lines("failed").length > 2]).toEqual([1, true]);
  });

  it("is killed when its grace period is over, also after the heal", async () => {
    const server = hosted(`${serving("", 7)} process.on("SIGTERM", () => {});`);
    const { cluster } = await host({ server }, 1_000, (cluster) => {
      cluster.at(100 * ms, () => cluster.terminate("term", "server", 500 * ms, () => {}));
      cluster.at(200 * ms, () => cluster.heal());
    });
    const life = cluster.trace.filter(({ kind }) => kind === "crash" || kind === "restart");
    expect(life).toMatchObject([
      { how: "kill", atUs: 600 * ms },
      { kind: "restart", atUs: 600 * ms },
    ]);
  });
});
