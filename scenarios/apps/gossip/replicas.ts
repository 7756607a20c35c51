/** Two replicas of a set. With RESEND, they send each other all that they have twice a second. */

import type { App } from "seedquake/app";

export const gossip = (RESEND: string): App => ({
  roles: {
    replica: {
      entry: "./server.ts",
      nodes: 2,
      env: ({ id, peers }) => ({ RESEND, PEERS: peers.filter((peer) => peer !== id).join(",") }),
    },
  },
  timeoutMs: 500,
  async operate(op, { server, signal }) {
    const response = await fetch(`http://${server}:3000/${op.f}?${op["value"] ?? ""}`, { signal });
    const elements = await response.json();
    return op.f === "read" ? elements : null;
  },
});
