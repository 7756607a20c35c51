/** Five nodes of server.c, and a spare. Followers forward requests, so each operation goes to the server that it is given. */

import { defineApp } from "seedquake/app";
import { operate, request } from "./client.ts";
import { port } from "./exchange.ts";

const names = ["n1", "n2", "n3", "n4", "n5", "n6"];

export default defineApp({
  roles: {
    n: {
      executable: "./bin/server",
      nodes: 5,
      ports: { client: port },
      args: (node) => [String(names.indexOf(node.id)), ...names.map((name) => node.address(name, "client"))],
    },
  },
  timeoutMs: 600,
  ready: async (asked) => Array.isArray(await operate({ f: "read" }, asked)),
  async operate(op, asked) {
    if (op.f !== "add_server" && op.f !== "remove_server") return operate(op, { ...asked, servers: [asked.server] });
    // A change is refused during an election or another change, so it should be retried.
    await request(asked.server, `${op.f} ${names.indexOf(String(op["server"]))}`, asked.signal).catch((error: Error) => {
      throw new Error(error.message);
    });
    return undefined;
  },
});
