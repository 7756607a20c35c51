/** A WebSocket server that answers each message, a JSON object, with another one. */

import { WebSocketServer } from "ws";

export interface Message {
  readonly type: string;
  readonly id: string;
  readonly note?: unknown;
  readonly notes?: readonly unknown[];
}

export function serve(answer: (message: Message) => Message): void {
  new WebSocketServer({ port: 7000 }).on("connection", (socket) => {
    socket.on("message", (data) => socket.send(JSON.stringify(answer(JSON.parse(String(data))))));
    // A broken connection is no reason to die.
    socket.on("error", () => {});
  });
}
