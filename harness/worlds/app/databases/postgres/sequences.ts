/** Leaves a gap in each sequence of a PostgreSQL server, so that a second run shows which numbers come from one. */

import type * as Net from "node:net";
import type { AppProcess } from "../../app-process.ts";

/** Each sequence gets another gap, so that the ids of two tables are not equal by chance. */
const statement = `SELECT setval(seqrelid, coalesce(pg_sequence_last_value(seqrelid), seqstart) + 100 * n)
  FROM (SELECT *, row_number() OVER (ORDER BY seqrelid) AS n FROM pg_sequence WHERE seqincrement > 0 AND seqmax > 1000000) AS s`;

function message(letter: string, body: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length + 4);
  return Buffer.concat([Buffer.from(letter), length, body]);
}

/** `proc` is a client's process. Resolves when the server has closed the connection, whatever it answered. */
export function skipSequences(proc: AppProcess, host: string): Promise<void> {
  const { getBuiltinModule } = proc.globals!["process"] as { getBuiltinModule(name: "net"): typeof Net };
  const startup = message("", Buffer.from("\0\x03\0\0user\0postgres\0database\0postgres\0\0"));
  return new Promise((resolve) => {
    const socket = getBuiltinModule("net").connect(5432, host, () => socket.write(startup));
    const next = [message("Q", Buffer.from(`${statement}\0`)), message("X", Buffer.alloc(0))];
    socket.on("data", (bytes: Buffer) => {
      const isReady = bytes.subarray(-6, -1).toString("latin1") === "Z\0\0\0\x05";
      if (isReady && next.length > 0) socket.write(next.shift()!);
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve());
  });
}
