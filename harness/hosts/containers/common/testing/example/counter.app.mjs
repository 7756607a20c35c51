import { once } from "node:events";
import { connect } from "node:net";
import { defineApp } from "seedquake/app";

export default defineApp({
  compose: "./compose.yaml",
  images: ["./images.tar"],
  roles: { proxy: { services: ["proxy"] } },
  async connect(server, { signal }) {
    const socket = connect(6379, server).on("error", () => {});
    await once(socket, "connect", { signal });
    return socket;
  },
  async operate(op, { connection, signal }) {
    connection.write(`INCRBY counter ${op.f === "add" ? op.value : 0}\r\n`);
    const response = String(await once(connection, "data", { signal }));
    if (!/^:-?\d+\r\n$/.test(response)) throw new Error(response);
    return op.f === "read" ? Number(response.slice(1)) : undefined;
  },
});
