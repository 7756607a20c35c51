import { EventEmitter } from "node:events";
import { expect, expectTypeOf, it } from "vitest";
import { type App, defineApp } from "./define.ts";
import { AppClient } from "./operate.ts";

class Link extends EventEmitter {
  closings = 0;
  close(): void {
    this.closings++;
    throw new Error("already closed");
  }
}

function clientOf(beforeConnect: () => unknown = () => {}) {
  const links: Link[] = [];
  const signals: AbortSignal[] = [];
  const performed: string[] = [];
  const app = defineApp({
    roles: {},
    async connect(_server, { signal }) {
      signals.push(signal);
      await beforeConnect();
      links.push(new Link());
      return links.at(-1)!;
    },
    operate({ f }, { server, connection }) {
      expectTypeOf(connection).toEqualTypeOf<Link>();
      performed.push(`${server}${links.indexOf(connection)}`);
      if (f === "throw") throw new Error("refused");
      return f === "hang" ? new Promise(() => {}) : f;
    },
  });
  const client = new AppClient(app as App);
  const send = (f: string, server: string, signal = new AbortController().signal): unknown =>
    client.operate({ f }, { servers: [], client: "c1", nodes: () => [], session: undefined, signal }, { server, onUse() {} });
  return { send, links, signals, performed };
}

it("keeps one connection for each server, and renews only the one that has failed", async () => {
  const { send, links, signals, performed } = clientOf();
  for (const server of "aba") await send("read", server);
  await expect(send("throw", "a")).rejects.toThrow("refused");
  for (const server of "ab") await send("read", server);
  expect(performed).toEqual(["a0", "b1", "a0", "a0", "a2", "b1"]);
  expect(links.map(({ closings }) => closings)).toEqual([1, 0, 0]);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false, false]);
});

it("renews a connection after a timeout, and after an error while it was idle", async () => {
  const { send, links, performed } = clientOf();
  const timeout = new AbortController();
  await send("read", "a");
  send("hang", "a", timeout.signal);
  timeout.abort();
  await send("read", "a");
  links[1]!.emit("error", new Error("reset"));
  await send("read", "a");
  expect(performed).toEqual(["a0", "a0", "a1", "a2"]);
  expect(links.map(({ closings }) => closings)).toEqual([1, 1, 0]);
});

it("closes a connection that arrives after its timeout, without using it", async () => {
  const timeout = new AbortController();
  const { send, links, performed } = clientOf(() => timeout.abort());
  await expect(send("write", "a", timeout.signal)).rejects.toThrow("too late");
  expect([links[0]!.closings, performed]).toEqual([1, []]);
});

it("knows that an operation was not done if connect fails", async () => {
  const { send } = clientOf(() => Promise.reject(new Error("reset")));
  await expect(send("write", "a")).rejects.toMatchObject({ name: "NotDone", cause: { message: "reset" } });
});
