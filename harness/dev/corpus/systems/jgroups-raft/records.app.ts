/** Three servers of Records.java. Reads go through the log, unless the variable READS is "get". */

import { defineApp } from "seedquake/app";
import { exchange, port } from "./exchange.ts";

const jvm = [
  ...["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"],
  ...["-XX:-UseDynamicNumberOfCompilerThreads", "-XX:CICompilerCount=1", "-Djava.net.preferIPv4Stack=true"],
  "-Djava.util.logging.SimpleFormatter.format=%4$s %5$s%6$s%n",
];

async function request(server: string, command: string, signal: AbortSignal): Promise<unknown> {
  const response = await exchange(server, `${command}\n`, signal, (text) => text.endsWith("\n"));
  if (response.startsWith("error")) throw new Error(response.trim());
  return JSON.parse(response);
}

export default defineApp({
  roles: {
    raft: {
      executable: "java",
      nodes: 3,
      readable: ["./bin", "./release"],
      ports: { client: port, peer: 7800 },
      args: (node) => [
        ...jvm,
        `-Did=${node.id}`,
        `-Dmembers=${node.peers}`,
        `-Dfolder=${node.folder}`,
        `-Dhost=${node.host}`,
        `-Dclient=${node.port("client")}`,
        `-Dpeer=${node.port("peer")}`,
        `-Dpeers=${node.peers.map((peer) => node.address(peer, "peer").replace(/:(\d+)$/, "[$1]"))}`,
        ...["-cp", "bin:release/*", "Records"],
      ],
    },
  },
  facts: { leader: /^Leader in term (?<term>\d+)$/ },
  timeoutMs: 1_200,
  ready: ({ servers, signal }) => Promise.all(servers.map((server) => request(server, "read", signal))),
  operate: (op, { server, signal }) => request(server, op.f === "read" ? "read" : String(op["value"]), signal),
});
