/** What hosted programs see of each fault: the codes and events of real sockets. */

import type net from "node:net";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import { host, type Main } from "../testing/hosted.ts";

const port = 7;
const ms = 1_000;

const echo: Main = ({ require, console }) => {
  const { createServer } = require<typeof net>("node:net");
  createServer((socket) => {
    socket.on("data", (data) => socket.write(data));
    socket.on("error", (error: NodeJS.ErrnoException) => console.log(error.code));
    socket.on("close", (failed) => console.log(failed ? "closed by an error" : "closed"));
  }).listen(port);
};

/** Sends something every 100 ms, and prints what its socket says. */
const talker =
  (to = "server", at = port): Main =>
  ({ require, console, setInterval }) => {
    const { connect } = require<typeof net>("node:net");
    const socket = connect(at, to);
    let responseCount = 0;
    socket.on("connect", () => console.log("connect"));
    socket.on("end", () => console.log("end"));
    socket.on("error", (error: NodeJS.ErrnoException) => console.log(`${error.syscall} ${error.code}`));
    socket.on("close", () => console.log(`close after ${responseCount} answers`));
    socket.on("data", (data) => (responseCount += data.length));
    setInterval(() => socket.writable && socket.write("x"), 100);
  };

const cut = (cluster: Cluster, both = true): void => {
  cluster.cut("cut", { from: "server", to: "client" });
  if (both) cluster.cut("cut", { from: "client", to: "server" });
};

describe("a socket", () => {
  it("is refused where no program listens", async () => {
    const { printed } = await host({ server: echo, client: talker("server", 99) }, 1_000);
    expect(printed("client")).toEqual(["2 connect ECONNREFUSED", "2 close after 0 answers"]);
  });

  it("fails to resolve an unknown host", async () => {
    const { lines } = await host({ client: talker("elsewhere") }, 1_000);
    expect(lines("client")).toEqual(["getaddrinfo ENOTFOUND", "close after 0 answers"]);
  });

  it("closes after pending promises have run", async () => {
    const client: Main = ({ require, console }) => {
      const socket = require<typeof net>("node:net").connect(port, "server");
      socket.on("close", () => console.log("close"));
      socket.on("connect", () => {
        socket.destroy();
        void Promise.resolve().then(() => console.log("promise"));
      });
    };
    const { lines } = await host({ server: echo, client }, 1_000);
    expect(lines("client")).toEqual(["promise", "close"]);
  });

  it("ends when the process at the other end is killed", async () => {
    const { printed } = await host({ server: echo, client: talker() }, 2_000, (cluster) => {
      cluster.at(550 * ms, () => cluster.crash("kill", "server", "process"));
    });
    expect(printed("client")).toEqual(["2 connect", "551 end", "551 close after 5 answers"]);
  });

  it("hears nothing of a power cut until the machine is back, and is reset then", async () => {
    const { printed } = await host({ server: echo, client: talker() }, 3_000, (cluster) => {
      cluster.at(550 * ms, () => cluster.crash("cut", "server"));
      cluster.at(1_000 * ms, () => cluster.restart("cut", "server"));
    });
    const [, reset] = printed("client");
    expect(reset).toMatch(/^1\d\d\d read ECONNRESET$/);
  });

  it("is reset at both ends when a fault breaks the connection, and only then", async () => {
    const { printed, lines, cluster } = await host({ server: echo, client: talker() }, 1_000, (cluster) => {
      cluster.at(550 * ms, () => cluster.disconnect("reset", "server", "client", "both"));
      cluster.at(700 * ms, () => cluster.disconnect("reset", "server", "client", "both"));
    });
    expect(printed("client")).toEqual([
      "2 connect",
      "550 the connection with server breaks",
      "550 read ECONNRESET",
      "550 close after 5 answers",
    ]);
    expect(lines("server")).toEqual([
      "listens on port 7",
      "the connection with client breaks",
      "ECONNRESET",
      "closed by an error",
    ]);
    // One for each end.
    expect(cluster.effectCounts.get("reset")).toBe(2);
  });

  it("learns with its next write that the other end has dropped it", async () => {
    const { printed } = await host({ server: echo, client: talker() }, 1_000, (cluster) => {
      cluster.at(550 * ms, () => cluster.disconnect("reset", "server", "client", "one"));
    });
    expect(printed("client")[1]).toBe("602 read ECONNRESET");
  });

  it("gives up on a machine that stays silent", async () => {
    const { printed } = await host({ server: echo, client: talker() }, 9_000, (cluster) => {
      cluster.at(550 * ms, () => cluster.crash("cut", "server"));
    });
    expect(printed("client")[1]).toMatch(/^5[56]\d\d read ETIMEDOUT$/);
  });

  it.each([
    [true, ["ETIMEDOUT"]],
    [false, []],
  ])("notices a silent peer without writing only by keep-alive (%s)", async (keepAlive, heard) => {
    const client: Main = ({ require, console }) =>
      require<typeof net>("node:net")
        .connect(port, "server")
        .setKeepAlive(keepAlive, 1_000)
        .on("error", (error: NodeJS.ErrnoException) => console.log(error.code));
    const { lines } = await host({ server: echo, client }, 20_000, (cluster) => {
      cluster.runUntil(8_000 * ms);
      cut(cluster);
    });
    expect(lines("client")).toEqual(heard);
  });

  it("may get a write that is larger than a packet in pieces", async () => {
    const client: Main = ({ require, console }) =>
      require<typeof net>("node:net")
        .connect(port, "server")
        .on("data", (data) => console.log(data.length))
        .write("x".repeat(20_000));
    const sizes = (await host({ server: echo, client }, 100)).lines("client").map(Number);
    expect([sizes.length > 1, sizes.reduce((a, b) => a + b)]).toEqual([true, 20_000]);
  });

  it("delivers late what a short partition has held up", async () => {
    const { lines, cluster } = await host({ server: echo, client: talker() }, 3_000, (cluster) => {
      cluster.at(550 * ms, () => cut(cluster));
      cluster.at(1_000 * ms, () => cluster.heal());
      cluster.at(2_950 * ms, () => cluster.crash("kill", "server", "process"));
    });
    expect(lines("client")).toEqual(["connect", "end", "close after 29 answers"]);
    expect(cluster.effectCounts.get("cut")).toBeGreaterThan(0);
  });

  it("times out at both ends of a long partition", async () => {
    const { lines } = await host({ server: echo, client: talker() }, 9_000, (cluster) => {
      cluster.at(550 * ms, () => cut(cluster));
    });
    expect(lines("client")).toEqual(["connect", "read ETIMEDOUT", "close after 5 answers"]);
  });

  it("is half-open where one way is cut: what it sends arrives, and no answer comes back", async () => {
    const { lines } = await host({ server: echo, client: talker() }, 9_000, (cluster) => {
      cluster.at(550 * ms, () => cut(cluster, false));
    });
    expect(lines("client")).toEqual(["connect", "read ETIMEDOUT", "close after 5 answers"]);
    expect(lines("server")).toContain("ETIMEDOUT");
  });

  it("carries its bytes whole and in order over a network that loses and doubles", async () => {
    const { lines } = await host(
      {
        server: ({ require, console }) => {
          const { createServer } = require<typeof net>("node:net");
          createServer((socket) => {
            const parts: Buffer[] = [];
            socket.on("data", (data) => parts.push(data));
            socket.on("end", () => {
              const all = Buffer.concat(parts);
              console.log(all.length, all.every((byte, i) => byte === (i * 7) % 256) ? "whole" : "damaged");
            });
          }).listen(port);
        },
        client: ({ require }) => {
          const socket = require<typeof net>("node:net").connect(port, "server");
          const bytes = Buffer.from(Array.from({ length: 300_000 }, (_, i) => (i * 7) % 256));
          for (let at = 0; at < bytes.length; at += 1_000) socket.write(bytes.subarray(at, at + 1_000));
          socket.end();
        },
      },
      9_000,
      (cluster) => {
        for (const link of [
          { from: "server", to: "client" },
          { from: "client", to: "server" },
        ]) {
          cluster.degradeLink("bad", link, {
            lossPpm: 200_000,
            duplicatePpm: 100_000,
            extraLatency: { kind: "uniform", minUs: 0, maxUs: 20_000 },
          });
        }
      },
    );
    expect(lines("server")).toContain("300000 whole");
  });
});

it("gives data to `onread` in pieces of its buffer, and none while that has paused the socket", async () => {
  const reader: Main = ({ require, console, setTimeout }) => {
    const callback = (count: number, buffer: Uint8Array): boolean => {
      console.log(Buffer.from(buffer).toString("utf8", 0, count));
      return false;
    };
    const socket = require<typeof net>("node:net").connect({
      port,
      host: "server",
      onread: { buffer: Buffer.alloc(3), callback },
    });
    socket.on("data", () => console.log("data")).write("abcde");
    setTimeout(() => {
      console.log("resumes");
      socket.resume();
    }, 100);
  };
  const { lines } = await host({ server: echo, client: reader }, 1_000);
  expect(lines("client")).toEqual(["abc", "resumes", "de"]);
});
