/** What all `status` functions share: the kept connection, the greeting, and telling a proxy from a server. */

import { describe, expect, it, vi } from "vitest";
import type { ServerStatus } from "../common/define.ts";
import type { Identity } from "./routes.ts";
import { statusThrough } from "./status.ts";
import { askerOf, clientAddress, rolesOf, targetWith } from "./testing/status.ts";

const network = vi.hoisted(() => ({ listeners: {} as Record<string, unknown> }));
vi.mock("node:net", async () => {
  const { socketsThat } = await import("./testing/status.ts");
  const respond = (listener: unknown) => (typeof listener === "object" ? "hello" : (listener as string | undefined));
  return { connect: socketsThat((host, port) => respond(network.listeners[`${host}:${port}`])) };
});

/** `listeners`: by address, the identity of the server that responds there, or the greeting of another protocol. */
function setUp(
  listeners: Record<string, Identity | string>,
  respond = async (): Promise<ServerStatus | undefined> => ({ role: "primary" }),
) {
  network.listeners = listeners;
  const opened: { readonly address: string; readonly signal: AbortSignal }[] = [];
  const status = statusThrough<string>(
    {
      greeting: { request: "", matches: (response) => response === "hello" },
      async open({ host, port }, signal) {
        opened.push({ address: `${host}:${port}`, signal });
        return `${host}:${port}`;
      },
      identify: async (address) => listeners[address] as Identity,
      ask: respond,
    },
    targetWith(),
  );
  const nodes = [...new Set(Object.keys(listeners).map((address) => address.split(":")[0]!))];
  const stillOpen = () => opened.flatMap(({ address, signal }) => (signal.aborted ? [] : address));
  return { ask: askerOf(status, nodes), nodes, opened, stillOpen };
}

describe("the connection", () => {
  const alone = { "db:1": { clientHost: clientAddress } };

  it("is kept between polls", async () => {
    const { ask, opened, stillOpen } = setUp(alone);
    for (let poll = 0; poll < 3; poll++) expect(await ask("db")).toEqual({ role: "primary" });
    expect(opened).toHaveLength(1);
    expect(stillOpen()).toEqual(["db:1"]);
  });

  it("is replaced within the poll if the server has closed it, but only once", async () => {
    let failures = 0;
    const { ask, opened, stillOpen } = setUp(alone, async () =>
      failures-- > 0 ? Promise.reject(new Error("closed")) : { role: "replica" },
    );
    await ask("db");
    failures = 1;
    expect(await ask("db")).toEqual({ role: "replica" });
    failures = 5;
    await expect(ask("db")).rejects.toThrow("closed");
    expect([opened.length, stillOpen()]).toEqual([3, []]);
  });

  it("is closed after a timeout", async () => {
    const timeout = new AbortController();
    const { ask, stillOpen } = setUp(alone, () => new Promise(() => timeout.abort(new Error("late"))));
    await expect(ask("db", { signal: timeout.signal })).rejects.toThrow("late");
    expect(stillOpen()).toEqual([]);
  });

  it("is closed if the server cannot tell its role", async () => {
    const { ask, opened, stillOpen } = setUp(alone, async () => undefined);
    expect([await ask("db"), opened.length, stillOpen()]).toEqual([undefined, 1, []]);
  });

  it("is not opened to another protocol, which therefore gets no credentials", async () => {
    const { ask, opened } = setUp({ ...alone, "web:1": "HTTP/1.1 400 Bad Request" });
    expect([await ask("web"), opened]).toEqual([undefined, []]);
  });
});

describe("a proxy", () => {
  const direct = { clientHost: clientAddress, port: 1, id: "a" };
  const local = { hosts: ["127.0.0.1"], clientHost: "127.0.0.1", port: 1, id: "a" };

  it.each<[string, Record<string, Identity>, string]>([
    ["the server's address", { "lb:1": { hosts: ["db.ip"] }, "db:1": { hosts: ["::ffff:db.ip"] } }, "lb proxy, db primary"],
    ["the client's address", { "lb:1": { clientHost: "lb.ip" }, "db:1": direct }, "lb proxy, db primary"],
    ["the same server on another node", { "lb:1": local, "db:1": direct }, "lb proxy, db primary"],
    [
      "that, if it passes the client's address on",
      { "lb:1": { ...direct, hosts: ["db"] }, "db:1": { ...direct, hosts: ["db"] } },
      "lb proxy, db primary",
    ],
    [
      "more than a shared host name",
      { "a:1": { ...direct, hosts: ["a"] }, "b:1": { ...direct, hosts: ["a"], id: "b" } },
      "a primary, b primary",
    ],
    [
      "more than a pooler on the server's node",
      { "a:1": { ...local, port: 2 }, "b:1": { ...local, port: 2, id: "b" } },
      "a primary, b primary",
    ],
    ["evidence, and not a guess", { "a:1": { id: "a" }, "b:1": { id: "a" } }, "a unknown, b unknown"],
  ])("is recognized by %s", async (_name, listeners, expected) => {
    const { ask, nodes, stillOpen } = setUp(listeners);
    expect(await rolesOf(ask, nodes)).toBe(expected);
    expect(stillOpen()).toHaveLength(expected.split("primary").length - 1);
  });

  it("is bypassed for the server on its own node", async () => {
    const { ask, stillOpen } = setUp({ "a:1": { hosts: ["b.ip"], port: 2 }, "a:2": { hosts: ["a.ip"], port: 2 }, "b:2": direct });
    expect([await ask("a"), stillOpen()]).toEqual([{ role: "primary" }, ["a:2"]]);
  });
});
