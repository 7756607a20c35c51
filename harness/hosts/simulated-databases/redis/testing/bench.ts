/** Our server with a clock that a test moves, and clients that keep what they hear. */

import { encode } from "../resp.ts";
import { type LogEntry, RedisServer } from "../server.ts";

export function bench() {
  let now = 1_000_000;
  const timers = new Set<{ readonly at: number; readonly run: () => void }>();
  const log: LogEntry[] = [];
  const server = new RedisServer({
    now: () => now,
    draw: (limit) => now % limit,
    after(ms, run) {
      const timer = { at: now + ms, run };
      timers.add(timer);
      return () => timers.delete(timer);
    },
    logged: (entry) => log.push(entry),
    stated() {},
  });
  return {
    server,
    log,
    pass(ms: number): void {
      now += ms;
      for (const timer of timers) if (timer.at <= now) timer.run();
    },
    /** A function that sends a request, if given one, and returns what has arrived since its last call. */
    client(): (request?: string | string[]) => string {
      const heard: string[] = [];
      const session = server.connect({ name: "api", address: "10.0.0.1:1", send: (bytes) => heard.push(bytes), close() {} });
      return (request) => {
        if (request !== undefined) server.receive(session, typeof request === "string" ? `${request}\r\n` : encode(request));
        return heard.splice(0).join("");
      };
    },
  };
}
