/** Two scripted machines that exchange known bytes under faults. */

import type { Connection, SocketEnd } from "../../../../hosts/machine/network/tcp.ts";
import type { ProcessHost } from "../../../../hosts/machine/process.ts";
import { boot, runUntil } from "../../../../hosts/machine/testing/scripted.ts";
import { Capture } from "../packets/capture.ts";

export interface Conversation {
  /** What each side has written, in latin1. */
  request: string;
  response: string;
}

const quiet: SocketEnd = { connected() {}, data() {}, ended() {}, failed() {}, drained() {} };

/**
 * n2 connects to n1, and loses power at 3 s. Its next connection has the same ports, while n1 still retransmits on the first. It also connects
 * to itself and to a closed port, and sends two datagrams. The conversations are in the order in which they begin.
 */
export function captureTraffic(seed: number): { readonly file: Buffer; readonly conversations: readonly Conversation[] } {
  const conversations: Conversation[] = [];
  const byNumber = new Map<number, Conversation>();
  let count = 0;
  function write(connection: Connection, side: keyof Conversation, size: number): void {
    const text = `<${++count}\0\xff>`.repeat(size).slice(0, size);
    if (connection.state === "closed") return;
    byNumber.get(Math.abs(connection.number))![side] += text;
    connection.write(Buffer.from(text, "latin1"));
  }
  function connect(host: ProcessHost, peer: string, port: number, sizes: readonly number[]): Connection {
    const connected = (): void => {
      for (const size of sizes) write(connection, "request", size);
    };
    const connection = host.tcp.connect(peer, port, { ...quiet, connected });
    conversations.push({ request: "", response: "" });
    byNumber.set(connection.number, conversations.at(-1)!);
    return connection;
  }
  function* script(host: ProcessHost): Generator<number> {
    const accepted: Connection[] = [];
    function accept(connection: Connection): void {
      accepted.push(connection);
      connection.end = { ...quiet, data: () => write(connection, "response", 11), ended: () => connection.close() };
    }
    host.tcp.listen(7777, { accept });
    const socket = host.udp.bind({ address: "0.0.0.0", port: 7778 }, { receive() {} });
    if (host.id === "n1") {
      yield 3_050;
      write(accepted[0]!, "response", 33);
      return;
    }
    const connection = connect(host, "n1", 7777, [5, 150_000, 7]);
    connection.keepAlive(500);
    connect(host, "n2", 7777, [9]);
    connect(host, "n1", 7779, []);
    for (const port of [7778, 7779])
      if (typeof socket === "object") host.udp.send(socket, Buffer.from("datagram"), { address: "10.0.0.1", port }, true);
    yield 1_600;
    if (connection.state === "open") write(connection, "request", 21);
    yield 5_000;
    connection.close();
  }
  const servers = ["n1", "n2"].map((id) => ({ id, role: "server" }));
  const conditions = { latency: { kind: "constant", us: 1_000 }, lossPpm: seed === 1 ? 0 : 50_000, duplicatePpm: 0 } as const;
  const cluster = boot(script, { seed, servers, conditions, trace: true });
  const link = { from: "n2", to: "n1" };
  cluster.at(1_500_000, () => {
    cluster.faultRecord("f1", "begin", "partition", "n2 cannot reach n1");
    cluster.cut("f1", link);
  });
  cluster.at(2_000_000, () => cluster.uncut("f1", link));
  cluster.at(3_000_000, () => cluster.crash("f2", "n2"));
  cluster.at(3_100_000, () => cluster.restart("f2", "n2"));
  runUntil(cluster, 12_000);
  const capture = new Capture(cluster.trace, (node) => `10.0.0.${node.slice(1)}`);
  return { file: Buffer.concat([...capture.blocks()]), conversations };
}
