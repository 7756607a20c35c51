/** What needs a clock or several clients. Single commands are held against real Redis in real.slow.test.ts. */

import seedrandom from "seedrandom";
import { describe, expect, it } from "vitest";
import { NotModelled } from "./errors.ts";
import { bench } from "./testing/bench.ts";
import { randomRequests } from "./testing/requests.ts";

describe("our Redis server", () => {
  it("lets a lock expire, which ends a transaction that watched it", () => {
    const { client, pass } = bench();
    const [a, b] = [client(), client()];
    a("set lock a px 100\r\nwatch lock\r\nmulti\r\ndel lock");
    pass(100);
    expect(b("set lock b nx")).toBe("$-1\r\n");
    pass(1);
    expect([b("set lock b nx"), a("exec")]).toEqual(["+OK\r\n", "*-1\r\n"]);
  });

  it("serves the client that has waited longest, and times the other out", () => {
    const { client, pass } = bench();
    const [a, b, c] = [client(), client(), client()];
    expect([a("blpop q 1"), b("blpop q 1\r\nping"), c("rpush q x")]).toEqual(["", "", ":1\r\n"]);
    expect([a(), b()]).toEqual(["*2\r\n$1\r\nq\r\n$1\r\nx\r\n", ""]);
    pass(1000);
    expect(b()).toBe("*-1\r\n+PONG\r\n");
  });

  it("pushes a message to a subscriber", () => {
    const { client } = bench();
    const [a, b] = [client(), client()];
    a("hello 3\r\nsubscribe n");
    expect([b("publish n x"), a()]).toEqual([":1\r\n", ">3\r\n$7\r\nmessage\r\n$1\r\nn\r\n$1\r\nx\r\n"]);
  });

  it("names a command that only real Redis has", () => {
    expect(() => bench().client()("geoadd k 1 1 a")).toThrow(new NotModelled("the command GEOADD"));
  });

  it("writes a log that gives another server the same data", () => {
    const random = seedrandom("log");
    const [first, second] = [bench(), bench()];
    const send = first.client();
    for (const [i, request] of randomRequests((limit) => Math.floor(random() * limit), 3000).entries()) {
      first.pass(20_000);
      send(request);
      for (const entry of first.log.splice(0)) second.server.apply(entry);
      if (i % 50 > 0) continue;
      const [ours, theirs] = [first, second].map(({ server }) => {
        const db = server.databases[0]!;
        return db.keys().map((key) => [key, db.find(key), db.expiries.get(key)]);
      });
      expect(theirs).toEqual(ours);
    }
    expect(second.server.offset).toBeGreaterThan(300);
  });
});
