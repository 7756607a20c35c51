/** Three servers that keep a list with PySyncObj. Each client has a server of its own. */

import { connect } from "node:net";
import { type Asked, defineApp } from "seedquake/app";

async function request(value: unknown, { servers, client, signal }: Omit<Asked, "session">): Promise<unknown> {
  const socket = connect({ host: servers[Number(client.slice(1)) % servers.length], port: 7000, signal });
  socket.write(`${JSON.stringify(value)}\n`);
  let text = "";
  for await (const chunk of socket) text += chunk;
  const response = JSON.parse(text);
  if ("error" in response) throw new Error(response.error);
  return response.value;
}

export default defineApp({
  roles: {
    py: {
      executable: "/usr/bin/python3",
      nodes: 3,
      files: ["./records.py"],
      readable: ["./release"],
      ports: { client: 7000, peer: 7001 },
      env: { PYTHONPATH: "./release" },
      args: (node) => {
        const members = [node.id, ...node.peers.filter((peer) => peer !== node.id)];
        return ["-Su", "records.py", ...members.map((member) => node.address(member, "peer"))];
      },
    },
  },
  // It never syncs its journal, which is the open issue #84.
  doesNotTolerate: ["power-cut"],
  facts: { leader: /^leader in term (?<term>\d+)$/ },
  timeoutMs: 600,
  ready: (asked) => request(null, asked),
  operate: (op, asked) => request(op.f === "read" ? null : op["value"], asked),
});
