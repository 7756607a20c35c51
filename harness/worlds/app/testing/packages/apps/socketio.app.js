import { defineApp } from "seedquake/app";
import { io } from "socket.io-client";

let socket;

export default defineApp({
  roles: { server: { entry: "./socketio-server.js" } },
  // Long polling first, then a WebSocket, as by default.
  async operate(op, { servers }) {
    socket ??= io(`http://${servers[0]}:3000`);
    if (op.f === "read") return socket.timeout(1500).emitWithAck("read");
    await socket.timeout(1500).emitWithAck("add", op.value);
  },
});
