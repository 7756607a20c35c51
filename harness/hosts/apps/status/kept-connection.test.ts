import { expect, it } from "vitest";
import { KeptConnection } from "./kept-connection.ts";
import type { ClientProcess } from "./machine.ts";

type Reply = "ok" | "refused" | "closed";

/** `replyOn`: how the nth connection fares with its nth write, both from 0. */
async function refusalWith(replyOn: (connection: number, write: number) => Reply) {
  let [connections, received] = [0, 0];
  const app = {
    connect: () => ({ number: connections++, writes: 0 }),
    operate(_: unknown, { connection }: { connection: { number: number; writes: number } }) {
      const reply = replyOn(connection.number, connection.writes++);
      if (reply !== "closed") received++;
      if (reply !== "ok") throw new Error(reply);
    },
  };
  // Pauses end at once, and timeouts never.
  const proc = { after: (ms: number, run: () => void) => ({ cancel() {}, task: ms === 1 ? undefined : run() }) };
  const options = { server: "proxy", asked: {} as never, timeoutMs: 1, countReceived: () => received };
  const kept = new KeptConnection({ proc, app } as unknown as ClientProcess, options);
  await kept.open();
  return kept.findRefusal(() => ({ f: "add" }));
}

it("finds a connection that is refused while a new one works", async () => {
  expect(await refusalWith((connection) => (connection === 0 ? "refused" : "ok"))).toBe("refused");
});

it.each<[string, (connection: number, write: number) => Reply]>([
  ["works", () => "ok"],
  ["was closed", (connection) => (connection === 0 ? "closed" : "ok")],
  ["works after a while", (connection, write) => (connection === 0 && write < 3 ? "refused" : "ok")],
  ["fares no worse than a new one", () => "refused"],
])("does not blame a connection that %s", async (_, replyOn) => {
  expect(await refusalWith(replyOn)).toBeUndefined();
});
