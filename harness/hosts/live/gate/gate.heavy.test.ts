import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { ClientPiece, Conversation } from "../databases/database.ts";
import { serve } from "../inside/guard.ts";
import { Links } from "../supervisor/links.ts";
import { DatabaseGate } from "./gate.ts";

const statement = {
  description: { language: "sql", verb: "UPDATE", text: "update" },
  shape: "update",
  touchesData: true,
} as const;

/** A protocol in which the server echoes each message but "block", and only "update" is a statement. */
function converse(): Conversation {
  const pieces: ClientPiece[] = [];
  return {
    fromClient: (bytes) => void pieces.push({ bytes, ...(`${bytes}` === "update" && { statement }) }),
    next: () => pieces.shift(),
    fromServer: (bytes) => [{ bytes, ...(`${bytes}` === "update" && { outcome: { inTransaction: false, writes: ["t"] } }) }],
  };
}

/** A gate whose request "r1" has just responded. Its clock stands still, so that no wait ends by a timeout. */
async function afterResponse(onLook = () => {}) {
  vi.spyOn(performance, "now").mockReturnValue(0);
  const database = createServer((socket) =>
    socket.on("data", (bytes) => void sleep(30).then(() => `${bytes}` === "block" || socket.write(bytes))),
  );
  const owners: unknown[] = [];
  const links = new Links(() => {});
  const gate = new DatabaseGate({
    isAccepting: () => links.isRewriting(),
    timings: { pausesMs: {}, lagsMs: { "POST /a 200": 0 } },
    tell: (news) => void (news.kind === "statement" && owners.push(news.statement.operation)),
    processes: { isRunnable: () => onLook() !== undefined, cpuMs: () => 0 },
  });
  const add = gate.add("db", await serve(database, 0), { converse, query: async () => undefined });
  onTestFinished(() => void database.close());
  const open = () => {
    const connection = add("app");
    onTestFinished(() => void connection.destroy());
    return connection;
  };
  const settle = () => gate.obey({ kind: "await-quiet", maxMs: 2_000 });
  const pooled = open();
  await settle();
  await gate.obey({ kind: "request", request: "r1", client: "c1", operation: "POST /a" });
  gate.responded("c1", 200, () => {});
  // The watch for stalls looks at the processes too, and tests count those looks.
  await expect.poll(() => gate["isWatching"], { interval: 2 }).toBe(false);
  return { links, open, pooled, owners, settle };
}

/** The two ends of a connection. */
async function socketPair(): Promise<[Socket, Socket]> {
  const server = createServer();
  const app = connect(await serve(server, 0), "127.0.0.1");
  const [[accepted]] = await Promise.all([once(server, "connection"), once(app, "connect")]);
  onTestFinished(() => void [app.destroy(), accepted.destroy(), server.close()]);
  return [app, accepted];
}

afterEach(() => void vi.restoreAllMocks());

describe("work after a response belongs to its request", () => {
  it("while its new connection is accepted and logs in", async () => {
    const { links, open, owners, settle } = await afterResponse();
    const [app, accepted] = await socketPair();
    links.carry(accepted, "app", "db", open, (bytes) => (`${bytes}` === "password" ? sleep(30, bytes) : bytes));
    const messages = ["password", "update"];
    app.on("data", () => app.write(messages.shift() ?? "")).write("user");
    await settle();
    expect(owners).toEqual(["r1"]);
  });

  it("when the gate's timer is due before its statement has been read", async () => {
    const looks: (() => void)[] = [];
    const { pooled, owners, settle } = await afterResponse(() => void looks.shift()?.());
    const [app, accepted] = await socketPair();
    accepted.pipe(pooled);
    looks.push(() => {
      app.write("update");
      queueMicrotask(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5));
    });
    await settle();
    expect(owners).toEqual(["r1"]);
  });
});

it("stops waiting for a connection that only waits for events", async () => {
  const look = vi.fn();
  const { open, settle } = await afterResponse(look);
  const worker = open();
  worker.write("user");
  await once(worker, "data");
  vi.mocked(performance.now).mockReturnValue(500);
  worker.write("block");
  look.mockClear();
  await settle();
  expect(look).toHaveBeenCalledTimes(2);
});
