/** The primary and the backup of server.mjs. Each client uses one of them. */

import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { store: { entry: "./server.mjs", nodes: 2 } },
  async operate(op, { servers, client, signal }) {
    const server = servers[Number(client.slice(1)) % servers.length];
    const response = await fetch(`http://${server}:8080/${op["value"] ?? ""}`, { signal });
    if (!response.ok) throw new Error("the primary is unavailable");
    return op.f === "read" ? response.json() : undefined;
  },
});
