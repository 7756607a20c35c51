/** A client that stays connected. What is unanswered when its connection breaks is sent again over the next one. */

import type { App } from "seedquake/app";
import type { Message } from "./serve.ts";

interface Question {
  readonly message: Message;
  readonly answer: (message: Message) => void;
}

const open = new Map<string, Question>();
let socket: WebSocket | undefined;
let count = 0;

function reconnect(host: string): void {
  const next = new WebSocket(`ws://${host}:7000`);
  socket = next;
  next.onopen = () => {
    for (const { message } of open.values()) next.send(JSON.stringify(message));
  };
  next.onmessage = ({ data }) => {
    const message: Message = JSON.parse(data);
    open.get(message.id)?.answer(message);
    open.delete(message.id);
  };
  next.onclose = () => setTimeout(reconnect, 20, host);
}

export const operate: App["operate"] = async (op, { server, client }) => {
  if (socket === undefined) reconnect(server);
  const message = { type: op.f, id: `${client}-${++count}`, note: op["value"] };
  const answer = await new Promise<Message>((resolve) => {
    open.set(message.id, { message, answer: resolve });
    if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
  });
  return answer.notes;
};
