/** A demoted and a loading server against Debian's redis-server. */

import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { encode } from "./resp.ts";
import { bench } from "./testing/bench.ts";
import { isThere, startRedis } from "./testing/real.ts";

type Request = readonly string[];

/** Returns a function that sends a request, if given one, and waits for a short reply. */
function realClient(port: number): (request?: Request) => Promise<string> {
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  onTestFinished(() => void socket.destroy());
  return async (request) => {
    if (request !== undefined) socket.write(encode([...request]));
    for (let text = socket.read() as string | null; ; text = socket.read() as string | null) {
      if (text !== null) return text;
      await once(socket, "readable");
    }
  };
}

const words = (...lines: string[]): string[][] => lines.map((line) => line.split(" "));

describe.skipIf(!isThere)("as in redis-server", () => {
  it("a primary that becomes a replica unblocks its clients and refuses writes", async () => {
    const [port, ours] = [await startRedis(), bench()];
    const pair = () => ({ real: realClient(port), ours: ours.client() });
    const [idle, queueing, blocked] = [pair(), pair(), pair()];
    const compare = async (client: typeof idle, requests: readonly string[][]): Promise<void> => {
      for (const request of requests) expect(client.ours(request), request.join(" ")).toBe(await client.real(request));
    };
    await compare(queueing, words("set a 1", "multi", "incr a"));
    const unblocked = blocked.real(["blpop", "jobs", "0"]);
    blocked.ours("blpop jobs 0");
    while (!(await idle.real(["info", "clients"])).includes("blocked_clients:1"));

    // Its new primary is a second server of this test, which is told to delay the copy of its data.
    const other = await startRedis();
    await realClient(other)(["config", "set", "repl-diskless-sync-delay", "600"]);
    await idle.real(["replicaof", "127.0.0.1", String(other)]);
    ours.server.demote();

    expect(blocked.ours()).toBe(await unblocked);
    expect(await unblocked).toMatch(/^-UNBLOCKED/);
    await compare(queueing, words("exec", "get a"));
    await compare(idle, [
      ...words("get a", "incr a", "blpop jobs 0", "publish news 1", "wait 1 1", "multi", "del a", "exec"),
      ["eval", "return redis.call('get', 'a')", "0"],
      ["eval", "return redis.call('incr', 'a')", "0"],
    ]);
    expect(
      [idle.ours("info replication"), await idle.real(["info", "replication"])].map((text) => /role:\w+/.exec(text)?.[0]),
    ).toEqual(["role:slave", "role:slave"]);
  });

  it("a server that loads its data answers LOADING to the same commands", async () => {
    const port = await startRedis("--enable-debug-command", "yes", "--loading-process-events-interval-bytes", "1024");
    const [control, real, ours] = [realClient(port), realClient(port), bench()];
    await control(["debug", "populate", "100000"]);
    await control(["config", "set", "key-load-delay", "1000"]);
    void control(["debug", "reload"]).catch(() => {});
    while (!(await real(["info", "persistence"])).includes("\nloading:1"));
    ours.server.isLoading = true;
    const send = ours.client();
    const requests = words(
      ..."ping,get a,set a 1,echo a,select 1,publish a b,client setname a,watch a,unwatch,multi,get a,exec,eval return 0,script load return,wait 0 1,dbsize,pubsub numpat,subscribe a".split(
        ",",
      ),
    );
    for (const request of requests) expect(send(request), request.join(" ")).toBe(await real(request));
  });
});
