// Stays connected, and sends again what was not answered when its connection broke.
import WebSocket from "ws";

const open = new Map();
let socket;
let count = 0;

function connect(host) {
  socket = new WebSocket(`ws://${host}:3000`, { perMessageDeflate: { threshold: 0 } });
  socket.on("open", () => {
    for (const { message } of open.values()) socket.send(message);
  });
  socket.on("message", (data) => {
    const { id, notes } = JSON.parse(data);
    open.get(id)?.resolve(notes);
    open.delete(id);
  });
  socket.on("error", () => {});
  socket.on("close", () => setTimeout(connect, 20, host));
}

export function operate(op, { servers, client }) {
  if (socket === undefined) connect(servers[0]);
  const id = `${client}-${++count}`;
  const message = JSON.stringify({ f: op.f, id, note: op.value });
  if (socket.readyState === WebSocket.OPEN) socket.send(message);
  return new Promise((resolve) => open.set(id, { message, resolve }));
}
