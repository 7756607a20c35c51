/** Three etcd servers that know each other by name, and a plain client for their JSON gateway. */

import { once } from "node:events";
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Role, System } from "./system.ts";

const members = ["etcd1", "etcd2", "etcd3"];

interface Response {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly kvs?: readonly { readonly value: string }[];
}

function commandOf(name: string): string[] {
  return [
    "etcd",
    `--name=${name}`,
    "--data-dir=/data/etcd",
    "--listen-client-urls=http://0.0.0.0:2379",
    "--listen-peer-urls=http://0.0.0.0:2380",
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
    `--initial-cluster=${members.map((member) => `${member}=http://${member}:2380`)}`,
  ];
}

function connect(host: string, signal: AbortSignal): (path: string, body?: object) => Promise<Response> {
  const agent = new Agent({ keepAlive: true });
  signal.addEventListener("abort", () => agent.destroy());
  return async (path, body = {}) => {
    signal.throwIfAborted();
    const sent = request({ agent, host, port: 2379, method: "POST", path: `/v3/${path}` });
    // An error after the headers also ends the response.
    sent.on("error", () => {}).end(JSON.stringify(body));
    const [response] = await once(sent, "response");
    const result = await text(response);
    if (response.statusCode !== 200) throw new Error(result);
    return JSON.parse(result);
  };
}

async function roleOf(host: string, signal: AbortSignal): Promise<Role> {
  const { header, leader } = await connect(host, signal)("maintenance/status");
  if (leader === undefined) return "detached";
  return leader === header.member_id ? "primary" : "replica";
}

export const etcd: System = {
  title: "etcd",
  program: "etcd",
  services: Object.fromEntries(members.map((name) => [name, { command: commandOf(name) }])),
  connect: `etcd://${members}`,
  entries: members,
  stores: members,
  async open(host, signal) {
    const post = connect(host, signal);
    const put = (key: string, value: number): Promise<Response> => post("kv/put", { key: btoa(key), value: btoa(`${value}`) });
    return {
      host,
      add: (value) => put(`numbers/${value}`, value),
      async read() {
        const { kvs = [] } = await post("kv/range", { key: btoa("numbers/"), range_end: btoa("numbers0") });
        return kvs.map(({ value }) => Number(atob(value)));
      },
      async recycleLog() {
        for (let i = 0; i < 25; i++) await Promise.all(Array.from({ length: 20 }, () => put("bulk", 0)));
      },
    };
  },
  roleOf,
  isReady: async (host, signal) => (await roleOf(host, signal)) !== "detached",
  async switchOver(primary, replica, signal) {
    const { header } = await connect(replica, signal)("maintenance/status");
    await connect(primary, signal)("maintenance/transfer-leadership", { targetID: header.member_id });
  },
};
