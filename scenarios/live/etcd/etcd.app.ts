/** Three etcd servers, asked through their JSON gateway. With READS=serializable, a server answers reads without asking the others. */

import { defineApp, type OperationContext } from "seedquake/app";

const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64");
const key = encode("register");

async function ask(path: string, body: object, { server, signal }: Pick<OperationContext, "server" | "signal">) {
  const response = await fetch(`http://${server}:2379/v3/kv/${path}`, { method: "POST", body: JSON.stringify(body), signal });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as { kvs?: { value: string }[]; succeeded?: boolean };
}

export default defineApp({
  description: "etcd as a register",
  roles: {
    etcd: {
      nodes: 3,
      ports: { client: 2379, peer: 2380 },
      command: (node) => [
        "etcd",
        `--name=${node.id}`,
        `--data-dir=${node.folder}/data`,
        `--listen-client-urls=http://127.0.0.1:${node.port("client")}`,
        `--listen-peer-urls=http://127.0.0.1:${node.port("peer")}`,
        `--advertise-client-urls=http://${node.address(node.id, "client")}`,
        `--initial-advertise-peer-urls=http://${node.address(node.id, "peer")}`,
        `--initial-cluster=${node.peers.map((peer) => `${peer}=http://${node.address(peer, "peer")}`).join(",")}`,
      ],
    },
  },
  facts: { leader: /became leader at term (?<term>\d+)/ },
  timeoutMs: 1000,
  ready: ({ servers, signal }) => ask("range", { key }, { server: servers[0]!, signal }),
  async operate(op, asked) {
    if (op.f === "read") {
      const { kvs } = await ask("range", { key, serializable: process.env["READS"] === "serializable" }, asked);
      return kvs === undefined ? null : JSON.parse(Buffer.from(kvs[0]!.value, "base64").toString());
    }
    if (op.f === "write") return void (await ask("put", { key, value: encode(op["value"]) }, asked));
    const compare =
      op["from"] === null ? { key, target: "CREATE", create_revision: 0 } : { key, target: "VALUE", value: encode(op["from"]) };
    const success = [{ request_put: { key, value: encode(op["to"]) } }];
    return (await ask("txn", { compare: [compare], success }, asked)).succeeded === true;
  },
});
