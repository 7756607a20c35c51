/** Debian's redis-server, the reference that ours is compared with. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { Segment } from "../../../machine/network/tcp.ts";
import { encode, RequestReader } from "../resp.ts";
import { bench } from "./bench.ts";

export const isThere = /v=7\.0\./.test(spawnSync("redis-server", ["--version"], { encoding: "utf8" }).stdout ?? "");
if (!isThere) console.log("skipped: redis-server 7.0 is not installed");

/** Starts a server for this test, and returns its port. */
export async function startRedis(...options: string[]): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  const child = spawn(
    "redis-server",
    ["--bind", "127.0.0.1", "--port", String(port), "--save", "", "--dbfilename", `${port}.rdb`, ...options],
    { cwd: tmpdir() },
  );
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(join(tmpdir(), `${port}.rdb`), { force: true });
  });
  await new Promise<void>((resolve, reject) => {
    child.stdout.on("data", (text) => String(text).includes("Ready to accept") && resolve());
    child.on("exit", () => reject(new Error("redis-server did not start")));
  });
  return port;
}

type Traffic = readonly { readonly connection: number; readonly request: string[] }[];

/** The requests that a node received in a run without faults. */
export function trafficOf(trace: readonly TraceRecord[], node: string): Traffic {
  const readers = new Map<number, RequestReader>();
  return trace.flatMap((record) => {
    if (record.kind !== "send" || record.to !== node || record.tcp !== "data") return [];
    const { c, bytes } = record.message as Segment & { kind: "data" };
    const reader = readers.get(c) ?? new RequestReader();
    readers.set(c, reader);
    reader.add(bytes);
    const found = [];
    for (let request = reader.next(); request !== undefined; request = reader.next()) found.push({ connection: c, request });
    return found;
  });
}

type Parsed = string | Parsed[];

/** The whole replies at the beginning of `text`. */
function parse(text: string): { replies: Parsed[]; rest: string } {
  let at = 0;
  const take = (end: number): string => {
    if (end < 0 || end + 2 > text.length) throw new RangeError();
    const part = text.slice(at, end);
    at = end + 2;
    return part;
  };
  const next = (): Parsed => {
    const head = take(text.indexOf("\r\n", at));
    const count = Number(head.slice(1)) * (head[0] === "%" ? 2 : 1);
    if (count >= 0 && "$=".includes(head[0]!)) return head[0] + take(at + count);
    return count >= 0 && "*%~>".includes(head[0]!) ? [head, ...Array.from({ length: count }, next)] : head;
  };
  const replies: Parsed[] = [];
  for (let end = 0; ; end = at) {
    try {
      replies.push(next());
    } catch {
      return { replies, rest: text.slice(end) };
    }
  }
}

/**
 * Leaves out what depends on the clock or on a table's order: ids of streams, times to live, and the order of the fields of JSON and of a
 * hash. In a script's answer, a hash is a long list of strings.
 */
function comparable(reply: Parsed, name: string): unknown {
  if (typeof reply !== "string") {
    const items = reply.map((item) => JSON.stringify(comparable(item, name)));
    const isHash =
      name === "hgetall" ||
      (name.startsWith("eval") && reply.length > 10 && reply.every((one) => one[0] === "$" || one === reply[0]));
    if (isHash) return items.map((item, i) => (i % 2 === 1 ? item + items[i + 1] : "")).sort();
    return name === "scan" || name === "smembers" ? items.sort() : items;
  }
  if (/^:\d{5,6}$/.test(reply)) return Math.ceil(Number(reply.slice(1)) / 60_000);
  return /^\$\{".*\}$/.test(reply) ? reply.split(/[{},]/).sort() : reply.replace(/^\$\d{7,13}-\d+$/, "an id");
}

/** Sends recorded requests one by one to both servers. Returns where they differ. Greetings are sent, and only the type of their answer counts. */
export async function replay(traffic: Traffic, port: number): Promise<string[]> {
  const ours = bench();
  const open = () => {
    const socket = connect(port, "127.0.0.1").setEncoding("latin1").setNoDelay();
    const own = { socket, send: ours.client(), heard: "" };
    socket.on("data", (text) => Object.assign(own, { heard: own.heard + text }));
    onTestFinished(() => void socket.destroy());
    return own;
  };
  const clients = new Map<number, ReturnType<typeof open>>();
  const differences: string[] = [];
  for (const { connection, request } of traffic) {
    const sender = clients.get(connection) ?? open();
    clients.set(connection, sender);
    const name = request[0]!.toLowerCase();
    // The real server has no password, and inside a transaction nothing blocks.
    const sent = name === "hello" ? request.slice(0, 2) : name === "auth" ? ["ping"] : [...request];
    // The id of an entry holds the time, so a stream is read from its beginning.
    if (name === "xread") sent[sent.length - 1] = "0";
    for (const one of /^(?:b[lrz]|xread)/.test(name) ? [["multi"], sent, ["exec"]] : [sent]) {
      sender.socket.write(encode(one), "latin1");
      for (const client of [sender, ...[...clients.values()].filter((other) => other !== sender)]) {
        const { replies } = parse(client.send(client === sender ? one : undefined));
        while (parse(client.heard).replies.length < replies.length) await once(client.socket, "data");
        // The sender's answer is awaited even if ours gave none.
        if (client === sender && client.heard === "") await once(client.socket, "data");
        const real = parse(client.heard);
        client.heard = real.rest;
        const [a, b] = [replies, real.replies].map((all) =>
          JSON.stringify(/^(?:hello|info)$/.test(name) ? String(all)[0] : comparable(all, name)),
        );
        if (a !== b)
          differences.push(
            `${request.join(" ").slice(0, 200)}: ours ${JSON.stringify(replies)}, real ${JSON.stringify(real.replies)}`,
          );
      }
    }
  }
  return differences;
}
