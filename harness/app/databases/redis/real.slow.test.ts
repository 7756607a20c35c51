/** Our server against Debian's redis-server: the same random requests must get the same bytes. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import seedrandom from "seedrandom";
import { expect, it, onTestFinished } from "vitest";
import { encode } from "./resp.ts";
import { bench } from "./testing/bench.ts";
import { randomRequests } from "./testing/requests.ts";

const isThere = /v=7\.0\./.test(spawnSync("redis-server", ["--version"], { encoding: "utf8" }).stdout ?? "");
if (!isThere) console.log("skipped: redis-server 7.0 is not installed");

/** Starts a server for this test, and returns its port. */
async function startRedis(): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  const child = spawn(
    "redis-server",
    ["--bind", "127.0.0.1", "--port", String(port), "--save", "", "--dbfilename", `${port}.rdb`],
    { cwd: tmpdir() },
  );
  onTestFinished(() => void child.kill("SIGKILL"));
  await new Promise<void>((resolve, reject) => {
    child.stdout.on("data", (text) => String(text).includes("Ready to accept") && resolve());
    child.on("exit", () => reject(new Error("redis-server did not start")));
  });
  return port;
}

/** Sends all requests to both servers. The reply to the first, a HELLO, holds the id of the connection and is not compared. */
async function firstDifference(port: number, requests: readonly string[][]): Promise<string | undefined> {
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  socket.write([...requests, ["quit"]].map((request) => encode(request)).join(""), "latin1");
  let real = "";
  for await (const text of socket) real += text;
  real = real.replace(/^.*?modules\r\n\*0\r\n/s, "");
  const send = bench().client();
  send(requests[0]);
  for (const request of [...requests.slice(1), ["quit"]]) {
    const ours = send(request);
    if (ours === "" || !real.startsWith(ours))
      return `${request.join(" ")}: ours ${JSON.stringify(ours)}, real ${JSON.stringify(real.slice(0, ours.length + 60))}`;
    real = real.slice(ours.length);
  }
  return undefined;
}

it.runIf(isThere)(
  "answers 60,000 random requests as real Redis does, in RESP2 and RESP3",
  async () => {
    const port = await startRedis();
    const differences: string[] = [];
    for (let seed = 0; seed < 100; seed++) {
      const random = seedrandom(String(seed));
      const requests = randomRequests((limit) => Math.floor(random() * limit), 600);
      const difference = await firstDifference(port, [["hello", String(2 + (seed % 2))], ["flushall"], ...requests]);
      if (difference !== undefined) differences.push(`seed ${seed}: ${difference}`);
    }
    expect(differences.join("\n")).toBe("");
  },
  120_000,
);
