import { defineApp } from "seedquake/app";

export default defineApp({
  roles: {
    raft: {
      entry: "./liferaft-server.cjs",
      nodes: 3,
      env: ({ id, peers }) => ({ NAME: id, PEERS: [...new Set([id, ...peers])].sort().join() }),
    },
  },
  facts: { committed: /^committed (?<index>\d+) (?<command>\d+)$/ },
  async operate(op, { servers, signal }) {
    for (const server of servers) {
      try {
        const answer = await fetch(`http://${server}/${op.value}`, {
          signal: AbortSignal.any([signal, AbortSignal.timeout(100)]),
        });
        if (answer.ok) return;
      } catch {}
    }
    throw new Error("nobody has accepted it");
  },
});
