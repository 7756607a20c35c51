/** Three nodes of server.c. */

import { connect } from "node:net";
import { defineApp } from "seedquake/app";

export default defineApp({
  description: "a replicated register in C",
  roles: {
    db: {
      executable: "./server",
      install: "gcc -g -pthread -o server server.c",
      nodes: 3,
      ports: { client: 7000 },
      args: (node) => [String(node.index + 1), node.folder, ...node.peers.map((peer) => node.address(peer))],
    },
  },
  async operate(op, { server, signal }) {
    const socket = connect({ host: server, port: 7000, signal });
    socket.write(op.f === "read" ? "read\n" : `write ${op["value"]}\n`);
    let response = "";
    for await (const bytes of socket) response += bytes;
    if (response === "") throw new Error("no majority");
    // The server starts with 0, which no client writes.
    return op.f === "read" ? Number(response) || null : undefined;
  },
});
