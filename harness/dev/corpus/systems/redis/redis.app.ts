/** One Redis server that syncs its log for each write. The records are one string, with a tab after each. */

import { defineApp } from "seedquake/app";
import { driver } from "./driver.ts";
import { exchange, port } from "./exchange.ts";

/** A bulk string has two lines, and every other response here has one. */
function isComplete(text: string): boolean {
  return text.endsWith("\r\n") && (!/^\$\d/.test(text) || text.indexOf("\n") < text.length - 1);
}

/** Returns the bulk string of the response, or "" if it has none. */
async function command(signal: AbortSignal, ...words: string[]): Promise<string> {
  const strings = words.map((word) => `$${word.length}\r\n${word}\r\n`);
  const response = await exchange("db", `*${words.length}\r\n${strings.join("")}`, signal, isComplete);
  if (response.startsWith("-")) throw new Error(response.trim());
  return response.split("\r\n")[1]!;
}

export default defineApp({
  roles: {
    db: {
      ...driver,
      executable: "./release/bin/redis-server",
      args: (node) => [
        ...["--bind", node.host, "--port", String(port), "--protected-mode", "no"],
        ...["--dir", node.folder, "--save", "", "--appendonly", "yes", "--appendfsync", "always"],
      ],
    },
  },
  timeoutMs: 200,
  async operate(op, { signal }) {
    if (op.f === "read") {
      const records = await command(signal, "GET", "records");
      return records.split("\t").slice(0, -1).map(Number);
    }
    if (op.f === "append") await command(signal, "APPEND", "records", `${op["value"]}\t`);
    else await command(signal, op.f);
    return undefined;
  },
});
