/**
 * Three Consul servers as a register, read in the mode that READS names. Consul gossips over UDP, and its servers dial the ports on which
 * they really listen. So with --live no proxy stands between them, and the scenario has kills and pauses, but no partitions.
 */

import { type CommandNode, defineApp, type OperationContext } from "seedquake/app";

function config(node: CommandNode): Record<string, string> {
  const off = { dns: -1, https: -1, grpc: -1, serf_wan: -1 };
  const settings = {
    server: true,
    node_name: node.id,
    data_dir: `${node.folder}/data`,
    bind_addr: node.host,
    client_addr: node.host,
    ports: { http: node.port("http"), server: node.port("server"), serf_lan: node.port("gossip"), ...off },
    bootstrap_expect: node.peers.length,
    retry_join: node.peers.map((peer) => node.address(peer, "gossip")),
    retry_interval: "500ms",
    performance: { raft_multiplier: 1 },
    // A server that is down for a moment stays a member.
    autopilot: { cleanup_dead_servers: false },
    disable_update_check: true,
    disable_anonymous_signature: true,
    disable_host_node_id: true,
  };
  return { "consul.json": JSON.stringify(settings) };
}

/** A key that was never written gives null. */
async function ask(
  query: string,
  { server, signal }: Pick<OperationContext, "server" | "signal">,
  body?: string,
): Promise<unknown> {
  const response = await fetch(`http://${server}:8500/v1/kv/register?${query}`, { signal, ...(body && { method: "PUT", body }) });
  const text = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

export default defineApp({
  description: "Consul as a register",
  roles: {
    consul: {
      executable: "consul",
      install: "micromamba install -c conda-forge consul",
      nodes: 3,
      ports: { http: 8500, server: 8300, gossip: 8301 },
      config,
      args: (node) => ["agent", `-config-file=${node.folder}/consul.json`],
    },
  },
  facts: { leader: /cluster leadership acquired/ },
  ready: ({ servers, signal }) => ask("consistent", { server: servers[0]!, signal }),
  async operate(op, asked) {
    if (op.f === "read") return ask(`raw&${process.env["READS"] ?? "consistent"}`, asked);
    if (op.f !== "write" || (await ask("", asked, JSON.stringify(op["value"]))) !== true) throw new Error(`${op.f} was not done`);
    return null;
  },
});
