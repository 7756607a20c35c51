/** Sends one command to Redis over a connection of its own. A real app would use a client library. */

import { connect } from "node:net";
import { createInterface } from "node:readline";

export type Reply = string | number | null | readonly Reply[];

/** No value here holds a line break, so a reply can be read line by line. */
async function read(lines: AsyncIterator<string>): Promise<Reply> {
  const { value: line, done } = await lines.next();
  if (done === true) throw new Error("the connection was closed");
  const [type, rest] = [line[0], line.slice(1)];
  if (type === "-") throw new Error(rest);
  if (type === "+") return rest;
  if (type === ":") return Number(rest);
  if (rest === "-1") return null;
  if (type === "$") return (await lines.next()).value;
  const list: Reply[] = [];
  while (list.length < Number(rest)) list.push(await read(lines));
  return list;
}

export async function send(host: string, port: number, command: string, signal: AbortSignal): Promise<Reply> {
  const socket = connect({ host, port, signal });
  try {
    socket.write(`${command}\r\n`);
    return await read(createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY })[Symbol.asyncIterator]());
  } finally {
    socket.destroy();
  }
}
