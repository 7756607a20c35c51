/** The server appends each edit to its log once, and passes it on to every device that has subscribed. */

import { type WebSocket, WebSocketServer } from "ws";
import { bug, type Edit, load, save, silenceMs, type ToDevice, type ToServer } from "./shared.ts";

const log = load<Edit[]>([]);
const subscribers = new Map<string, WebSocket>();

const send = (socket: WebSocket, message: ToDevice): void => socket.send(JSON.stringify(message));

function append(pushed: readonly Edit[]): void {
  const edits = pushed.filter(({ id }) => bug === "applies-twice" || !log.some((edit) => edit.id === id));
  if (edits.length === 0) return;
  const from = log.length;
  log.push(...edits);
  if (bug !== "confirms-before-saving") save(log);
  else setTimeout(() => save(log), 500);
  for (const socket of subscribers.values()) send(socket, { type: "edits", from, edits });
}

/** The order of the subscriptions of one device, of which a delayed one must not replace a later one. */
let connections = 0;
const latest = new Map<string, number>();

new WebSocketServer({ port: 3000 }).on("connection", (socket: WebSocket) => {
  const number = ++connections;
  let device = "";
  const timeout = setTimeout(() => socket.terminate(), silenceMs);
  socket.on("error", () => {});
  socket.on("close", () => {
    clearTimeout(timeout);
    // The device may have a new connection by now.
    if (bug === "old-close-unsubscribes" || subscribers.get(device) === socket) subscribers.delete(device);
  });
  socket.on("message", (data: Buffer) => {
    timeout.refresh();
    const message: ToServer = JSON.parse(String(data));
    if (message.type === "ping") send(socket, { type: "pong" });
    else if (message.type === "push") append(message.edits);
    else if (number > (latest.get(message.device) ?? 0)) {
      device = message.device;
      latest.set(device, number);
      subscribers.set(device, socket);
      send(socket, { type: "edits", from: message.from, edits: log.slice(message.from) });
    }
  });
});
