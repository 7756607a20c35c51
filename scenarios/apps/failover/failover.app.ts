/** A primary and a standby, and a client that sends each operation to the server that accepts it. */

import { defineApp, NotDone } from "seedquake/app";

export default defineApp({
  roles: { db: { entry: "./server.ts", nodes: 2, env: ({ id }) => ({ NAME: id }) } },
  facts: { promoted: /^promoted to primary$/ },
  async operate(op, { servers, signal }) {
    for (const server of servers.toReversed()) {
      const response = await fetch(`http://${server}:3000/${op.f}?${op["value"] ?? null}`, { signal });
      const value = await response.json();
      if (response.ok) return op.f === "read" ? value : undefined;
    }
    throw new NotDone("no server is the primary");
  },
});
