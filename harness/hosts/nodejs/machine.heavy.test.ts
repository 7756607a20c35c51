/** What becomes of a process, its machine and its files when one of them fails. */

import type fs from "node:fs";
import type net from "node:net";
import { describe, expect, it } from "vitest";
import { host, type Main } from "./testing/hosted.ts";

const ms = 1_000;

/** Prints what it finds in a file, then writes the file and its copy in one go, and syncs what it is told to. */
const writer =
  (...synced: readonly string[]): Main =>
  ({ require, console, setTimeout }) => {
    const files = require<typeof fs>("node:fs");
    const found = ["/data/a", "/data/b"].map((name) => (files.existsSync(name) ? files.readFileSync(name, "utf8") : "none"));
    console.log(found.join(" "));
    setTimeout(() => {
      files.writeFileSync("/data/a", "one");
      files.writeFileSync("/data/b", "two");
      for (const name of synced) files.fsyncSync(files.openSync(name, "r"));
    }, 50);
    // Keeps the process alive, so that there is one to kill.
    setTimeout(() => {}, 1_000);
  };

const cutAt = (atMs: number) => (cluster: Parameters<NonNullable<Parameters<typeof host>[2]>>[0]) => {
  cluster.at(atMs * ms, () => cluster.crash("cut", "server"));
  cluster.at((atMs + 100) * ms, () => cluster.restart("cut", "server"));
};

/** What the program found after a power cut, over several seeds. */
async function afterPowerCut(main: Main): Promise<Set<string>> {
  const found = new Set<string>();
  for (let seed = 1; seed <= 12; seed++) {
    const { lines } = await host({ server: main }, 250, cutAt(100), seed);
    found.add(lines("server")[1]!);
  }
  return found;
}

describe("a power cut", () => {
  it("may lose what was not synced, and never what was", async () => {
    const bare = await afterPowerCut(writer());
    expect(bare).toContain("none none");
    expect(bare.size).toBeGreaterThan(1);
    expect(await afterPowerCut(writer("/data/a", "/data/b", "/data"))).toEqual(new Set(["one two"]));
  });

  it("may lose the name of a synced file, as the directory was not synced", async () => {
    expect(await afterPowerCut(writer("/data/a", "/data/b"))).toContain("none none");
  });

  it("may lose the other file where one was synced", async () => {
    const found = await afterPowerCut(writer("/data/a", "/data"));
    expect([...found].every((one) => one.startsWith("one "))).toBe(true);
    expect(found).toContain("one ");
  });
});

describe("a kill", () => {
  it("leaves the files as they are, synced or not", async () => {
    const { lines } = await host({ server: writer() }, 250, (cluster) => {
      cluster.at(100 * ms, () => cluster.crash("kill", "server", "process"));
      cluster.at(150 * ms, () => cluster.restart("kill", "server", "process"));
    });
    expect(lines("server")).toEqual(["none none", "one two"]);
  });

  it("may fall between any two writes, of which the later ones never happen", async () => {
    const found = new Set<string>();
    for (let seed = 1; seed <= 12; seed++) {
      const { lines } = await host(
        { server: writer() },
        250,
        (cluster) => {
          cluster.armCrash(`kill-${seed}`, "server", "persists", () => {}, "process");
          cluster.at(150 * ms, () => cluster.restart("kill", "server", "process"));
        },
        seed,
      );
      found.add(lines("server")[1]!);
    }
    expect([...found].sort()).toEqual([" none", "one ", "one none", "one two"]);
  });

  it("ends the process: it prints, sends and writes nothing more, and its port is free", async () => {
    const { printed, cluster } = await host(
      {
        server: ({ require, console, setInterval }) => {
          setInterval(() => console.log("alive"), 20);
          require<typeof net>("node:net").createServer().listen(7);
        },
        client: ({ require, console, setTimeout }) => {
          setTimeout(() => {
            const socket = require<typeof net>("node:net").connect(7, "server");
            socket.on("error", (error: NodeJS.ErrnoException) => console.log(String(error.code)));
          }, 70);
        },
      },
      150,
      (cluster) => {
        cluster.at(50 * ms, () => cluster.crash("kill", "server", "process"));
        cluster.at(110 * ms, () => cluster.restart("kill", "server", "process"));
      },
    );
    expect(printed("server")).toEqual([
      "0 listens on port 7",
      "20 alive",
      "40 alive",
      "110 listens on port 7",
      "130 alive",
      "150 alive",
    ]);
    expect(printed("client")).toEqual(["72 ECONNREFUSED"]);
    expect(cluster.effectCounts.get("kill")).toBe(1);
  });
});
