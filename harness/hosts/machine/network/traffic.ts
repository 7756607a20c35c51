/** Names traffic for faults and reports: "POST /notes", "200", "message", or the `type` field of a line of JSON. */

import { withoutPathTokens } from "../../../text/route.ts";

const requestLine = /^([A-Z]+) ([^ ?]+)[^ ]* HTTP\/1\.[01]\r\n/;
const ownType = /"type":\s*"([\w.:/-]+)"/;
const opcodes: Readonly<Record<number, string>> = { 0: "message", 1: "message", 2: "message", 8: "close", 9: "ping", 10: "pong" };

/** `bytes`: one character for each. Also sets `connection.isUpgraded` when it sees a WebSocket upgrade. */
export function nameTraffic(bytes: string, connection: { isUpgraded: boolean }): string {
  if (connection.isUpgraded) return opcodes[bytes.charCodeAt(0) & 15] ?? "data";
  const head = bytes.slice(0, 200);
  if (head.startsWith("{")) return ownType.exec(head)?.[1] ?? "data";
  if (head.startsWith("HTTP/1.1 ")) {
    const status = head.slice(9, 12);
    connection.isUpgraded = status === "101";
    return status;
  }
  const [, method, path] = requestLine.exec(head) ?? [];
  return method === undefined ? "data" : withoutPathTokens(`${method} ${path}`);
}
