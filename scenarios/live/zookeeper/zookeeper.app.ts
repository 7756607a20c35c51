/**
 * Three ZooKeeper servers as a register. ZooKeeper orders all writes, so a read is confirmed by writing its value back at the same
 * version. With READS=local, a read is a plain `getData`, without that and without `sync`.
 */

import { type CommandNode, defineApp } from "seedquake/app";
import { codes, errors, Session } from "./session.ts";

const jars = ["/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"];
const path = "/register";

function config(node: CommandNode): Record<string, string> {
  // A server listens on the ports of its own line. With --live, votes may get past the proxies, as it also tells its peers that port.
  const ports = (peer: string): string =>
    peer === node.id
      ? `${node.host}:${node.port("quorum")}:${node.port("election")}`
      : `${node.address(peer, "quorum")}:${node.address(peer, "election").split(":")[1]}`;
  const settings = [
    `dataDir=${node.folder}`,
    `clientPortAddress=${node.host}`,
    `clientPort=${node.port("client")}`,
    "admin.enableServer=false",
    "tickTime=500",
    "initLimit=10",
    "syncLimit=5",
    "preAllocSize=1024",
    ...node.peers.map((peer, i) => `server.${i + 1}=${ports(peer)}`),
  ];
  return { "zoo.cfg": settings.join("\n"), myid: String(node.index + 1) };
}

function args(node: CommandNode): string[] {
  // The last two keep Java from writing to /tmp, and from asking a name server for the name of this machine.
  const java = ["-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Djdk.net.hosts.file=/etc/hosts"];
  const compiler = ["-XX:-UseDynamicNumberOfCompilerThreads", "-XX:CICompilerCount=1"];
  return [
    ...java,
    ...compiler,
    "-cp",
    jars.join(":"),
    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
    `${node.folder}/zoo.cfg`,
  ];
}

interface Link {
  readonly connection: Session;
  readonly signal: AbortSignal;
}

/** `allowed`: an error that is a valid response. */
async function ask(code: number, fields: (string | number | Buffer)[], { connection, signal }: Link, allowed = 0) {
  const { error, body } = await connection.ask(code, [path, ...fields], signal);
  if (error !== 0 && error !== allowed) throw new Error(`ZooKeeper answers with the error ${error}`);
  return error === 0 ? body : undefined;
}

export default defineApp({
  description: "ZooKeeper as a register",
  roles: {
    zk: {
      executable: "java",
      readable: jars,
      install: "sudo apt-get install libzookeeper-java",
      nodes: 3,
      ports: { client: 2181, quorum: 2888, election: 3888 },
      config,
      args,
    },
  },
  facts: { leader: /LEADING - LEADER ELECTION TOOK/ },
  ready({ servers, signal }) {
    const connection = new Session(servers[0]!);
    // Open to everybody, and persistent.
    const fields = ["null", 1, 31, "world", "anyone", 0];
    return ask(codes.create, fields, { connection, signal }, errors.nodeExists).finally(() => connection.close());
  },
  connect: (server) => new Session(server),
  async operate(op, asked) {
    if (op.f === "write") return void (await ask(codes.setData, [JSON.stringify(op["value"]), -1], asked));
    for (;;) {
      const body = (await ask(codes.getData, [Buffer.alloc(1)], asked))!;
      const end = 4 + body.readInt32BE();
      const [value, version] = [JSON.parse(body.toString("utf8", 4, end)), body.readInt32BE(end + 32)];
      if (op.f === "read" && process.env["READS"] === "local") return value;
      const matches = op.f === "cas" && value === op["from"];
      const written = await ask(codes.setData, [JSON.stringify(matches ? op["to"] : value), version], asked, errors.badVersion);
      if (written !== undefined) return op.f === "read" ? value : matches;
    }
  },
});
