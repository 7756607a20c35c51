/** A proxy between two real sockets on loopback. */

import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { serve } from "../inside/guard.ts";
import { Links } from "./links.ts";

const opened: (Server | Socket)[] = [];
afterEach(() => {
  vi.restoreAllMocks();
  for (const one of opened.splice(0)) "destroy" in one ? one.destroy() : one.close();
});

const [cut, whole] = [["cut"], []].map((blockedBy) => ({ blockedBy, delays: [] }));
const soon = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 5 });

/** "a" dials "b". */
async function pair(before?: (links: Links) => void) {
  const effects = new Set<string>();
  const links = new Links((by) => effects.add(by));
  before?.(links);
  const got = { a: "", b: "" };
  const watch = (socket: Socket, end: "a" | "b"): Socket => {
    opened.push(socket);
    const add = (text: unknown): void => {
      got[end] += text;
    };
    return socket.on("data", add).on("error", (error: NodeJS.ErrnoException) => add(`(${error.code})`));
  };
  const server = createServer((socket) => watch(socket, "b"));
  const b = once(server, "connection").then(([socket]) => socket as Socket);
  const real = await serve(server, 0);
  const proxy = createServer({ allowHalfOpen: true }, (socket) => links.carry(socket, "a", "b", real));
  opened.push(server, proxy);
  const port = await serve(proxy, 0);
  const dial = (): Socket => watch(connect(port, "127.0.0.1"), "a");
  return { links, effects, got, b, a: dial(), dial };
}

describe("a link", () => {
  it("that is cut one way keeps those bytes until the cut ends, and lets the others pass", async () => {
    const { links, effects, got, a, b } = await pair();
    const server = await b;
    links.set("a", "b", cut!);
    a.write("up");
    await soon(() => expect([...effects]).toEqual(["cut"]));
    server.write("down");
    await soon(() => expect(got).toEqual({ a: "down", b: "" }));
    links.set("a", "b", whole!);
    await soon(() => expect(got.b).toBe("up"));
  });

  it("lets no handshake through while its way back is cut, and forgets a client that has given up", async () => {
    const { links, effects, got, a, dial } = await pair((own) => own.set("b", "a", cut!));
    a.end("late");
    await once(a, "close").catch(() => {});
    links.set("b", "a", whole!);
    // The bytes of the first connection would arrive before those of a later one.
    dial().write("next");
    await soon(() => expect(got.b).toContain("next"));
    expect([got.b, [...effects]]).toEqual(["next", ["cut"]]);
  });

  // Only lower bounds are checked, so a slow machine cannot fail these. A chunk may be delivered up to 0.5 ms early.
  it.each([
    ["its latency", { latency: { kind: "constant", us: 300_000 } }, 300],
    ["the retransmission timeout of a lost segment", { lossPpm: 500_000 }, 200],
  ] as const)("delays bytes by %s, and counts that as an effect of the fault", async (_, delay, expectedMs) => {
    const { links, effects, a, b } = await pair();
    const server = await b;
    links.set("a", "b", { blockedBy: [], delays: [{ by: "slow", ...delay }] });
    // The first segment is lost, and its retransmission is not.
    vi.spyOn(Math, "random").mockReturnValueOnce(0).mockReturnValue(0.9);
    const sentMs = performance.now();
    a.write("x");
    await once(server, "data");
    expect(performance.now() - sentMs).toBeGreaterThan(expectedMs - 1);
    expect([...effects]).toEqual(["slow"]);
  });

  it("keeps the order and every byte under random delays, also of more than its buffers hold", async () => {
    const latency = { kind: "uniform", minUs: 0, maxUs: 5_000 } as const;
    const { got, a, b } = await pair((own) => own.set("a", "b", { blockedBy: [], delays: [{ latency }] }));
    const text = Array.from({ length: 1_000_000 }, (_, i) => i).join();
    a.end(text);
    await once(await b, "end");
    expect(got.b === text).toBe(true);
  });

  it("that is reset at one end tells the other when that sends again", async () => {
    const { links, got, a, b } = await pair();
    const server = await b;
    a.write("x");
    await soon(() => expect(got.b).toBe("x"));
    links.reset("a", "b", false, "reset");
    await soon(() => expect(got).toEqual({ a: "(ECONNRESET)", b: "x" }));
    server.write("anybody there?");
    await soon(() => expect(got.b).toBe("x(ECONNRESET)"));
  });
});
