/** Three ZooKeeper servers, with a znode for each record. A read is a `sync` and a listing. */

import { type Asked, type CommandNode, defineApp } from "seedquake/app";
import { Session } from "./session.ts";

const codes = { create: 1, getChildren: 8, sync: 9 } as const;

function config(node: CommandNode): Record<string, string> {
  const settings = [
    `dataDir=${node.folder}`,
    "clientPort=2181",
    "admin.enableServer=false",
    "tickTime=100",
    "initLimit=10",
    "syncLimit=3",
    "preAllocSize=64",
    "cnxTimeout=500",
    "fastleader.maxNotificationInterval=400",
    ...node.peers.map((peer, i) => `server.${i + 1}=${peer}:2888:3888`),
  ];
  return { "zoo.cfg": settings.join("\n"), myid: String(node.index + 1) };
}

const java = ["-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xverify:none"];

const sessions = new Map<string, Session>();
let turn = 0;

async function request(server: string, code: number, fields: (string | number | Buffer)[], signal: AbortSignal): Promise<Buffer> {
  const session = sessions.get(server) ?? new Session(server);
  sessions.delete(server);
  try {
    const { error, body } = await session.ask(code, fields, signal);
    if (error !== 0) throw new Error(`ZooKeeper responds with the error ${error}`);
    sessions.set(server, session);
    return body;
  } catch (error) {
    session.close();
    throw error;
  }
}

async function list(server: string, { signal }: Pick<Asked, "signal">): Promise<number[]> {
  await request(server, codes.sync, ["/"], signal);
  const body = await request(server, codes.getChildren, ["/", Buffer.alloc(1)], signal);
  const names: string[] = [];
  for (let at = 4; at < body.length; at += 4 + body.readInt32BE(at))
    names.push(body.toString("utf8", at + 4, at + 4 + body.readInt32BE(at)));
  return names.filter((name) => name !== "zookeeper").map(Number);
}

export default defineApp({
  roles: {
    zk: {
      executable: "java",
      nodes: 3,
      readable: ["./release"],
      ports: { client: 2181, quorum: 2888, election: 3888 },
      config,
      args: (node) => [
        ...java,
        "-cp",
        "release/*",
        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
        `${node.folder}/zoo.cfg`,
      ],
    },
  },
  facts: { leader: /LEADING - LEADER ELECTION TOOK/ },
  timeoutMs: 500,
  async ready(asked) {
    for (const server of asked.servers) await list(server, asked);
  },
  async operate(op, asked) {
    const server = asked.servers[(Number(asked.client.slice(1)) + turn++) % asked.servers.length]!;
    if (op.f === "read") return list(server, asked);
    // Empty, open to everybody, and persistent.
    await request(server, codes.create, [`/${op["value"]}`, "", 1, 31, "world", "anyone", 0], asked.signal);
    return undefined;
  },
});
