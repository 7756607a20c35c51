/** The built-in client of etcd. It uses the JSON gateway, so it needs no driver. */

import { type Asked, NotDone, type Operation, type OperationContext } from "../../common/define.ts";
import type { BuiltInClient, Service, Suggestion, Target } from "../client.ts";
import { readyWhen } from "../primaries.ts";
import { flag, imageName } from "../services.ts";
import { setWorkloads } from "../stores.ts";
import { decode, encode, Gateway, greeting, type KeyValue } from "./gateway.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import { etcdStatus } from "./status.ts";

const defaultPort = 2379;

interface WatchResponse {
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly cancel_reason?: string;
  readonly compact_revision?: string;
  readonly events?: readonly { readonly type?: "DELETE"; readonly kv: KeyValue }[];
}

type Context = OperationContext<unknown, Gateway>;
type Step = readonly [f: "r" | "w" | "append", key: string, value: unknown];

async function compareAndSet(gateway: Gateway, name: string, op: Operation, signal: AbortSignal): Promise<boolean> {
  const key = gateway.key(name);
  const compare =
    op["from"] === null ? { key, target: "CREATE", create_revision: 0 } : { key, target: "VALUE", value: encode(op["from"]) };
  const success = [{ request_put: { key, value: encode(op["to"]) } }];
  return (await gateway.call("kv/txn", { compare: [compare], success }, signal)).succeeded === true;
}

/** Reads all keys of the steps at one revision, and commits the writes if none of those keys has changed. Returns false otherwise. */
async function transact(gateway: Gateway, steps: readonly Step[], signal: AbortSignal): Promise<Step[] | false> {
  const names = [...new Set(steps.map(([, name]) => name))];
  const reads = names.map((name) => ({ request_range: { key: gateway.key(name), serializable: gateway.serializable } }));
  const snapshot = await gateway.call("kv/txn", { success: reads }, signal).catch((cause: unknown) => {
    throw new NotDone("the transaction was not committed", { cause });
  });
  const pairs = names.map((_name, i) => snapshot.responses![i]!.response_range.kvs?.[0]);
  const values = new Map(names.map((name, i) => [name, decode(pairs[i])]));
  const written = new Set<string>();
  const results = steps.map(([f, name, value]): Step => {
    if (f === "r") return [f, name, values.get(name)];
    values.set(name, f === "w" ? value : [...((values.get(name) ?? []) as unknown[]), value]);
    written.add(name);
    return [f, name, value];
  });
  if (written.size === 0) return results;
  const compare = names.map((name, i) => ({ key: gateway.key(name), target: "MOD", mod_revision: pairs[i]?.mod_revision ?? 0 }));
  const success = [...written].map((name) => ({ request_put: { key: gateway.key(name), value: encode(values.get(name)) } }));
  return (await gateway.call("kv/txn", { compare, success }, signal)).succeeded === true ? results : false;
}

async function perform(op: Operation, { connection: gateway, signal, run }: Context): Promise<unknown> {
  const name = String(op["key"] ?? "register");
  switch (op.f) {
    case "read":
      if (setWorkloads.includes(run?.workload ?? "")) return (await gateway.range(gateway.allKeys, signal)).map(decode);
      return decode((await gateway.range({ key: gateway.key(name) }, signal))[0]);
    case "write":
      return void (await gateway.put(name, op["value"], signal));
    case "cas":
      return compareAndSet(gateway, name, op, signal);
    case "add":
    case "append":
      return void (await gateway.put(String(op["value"]), op["value"], signal));
    case "txn":
      return transact(gateway, op["value"] as readonly Step[], signal);
    case "put":
      return gateway.put(name, op["value"], signal);
    case "delete": {
      const { deleted, header } = await gateway.call("kv/deleterange", { key: gateway.key(name) }, signal);
      return Number(deleted) > 0 ? Number(header.revision) : null;
    }
    default:
      throw new NotDone(`the etcd client has no operation "${op.f}"`);
  }
}

/** A watch on all keys. The gateway streams its responses as lines of JSON. */
class Watch {
  private readonly lifetime = new AbortController();
  private readonly notifications: object[] = [];
  private failure: unknown;

  /** Resolves when the server has created the watch. */
  async open(gateway: Gateway, from: unknown, signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.close());
    const request = { create_request: { ...gateway.allKeys, start_revision: from ?? 0 } };
    // Without this header, a member that is cut off keeps its watches open, although they get nothing.
    const response = await gateway.post("watch", request, this.lifetime.signal, { "grpc-metadata-hasleader": "true" });
    await new Promise<void>((created, failed) => {
      this.receive(gateway, response, created).catch((error: unknown) => {
        this.failure = error;
        failed(error);
      });
    });
  }

  /** @throws if the watch has broken, and all that came before has been returned */
  async poll(): Promise<object[]> {
    if (this.notifications.length === 0 && this.failure !== undefined) throw this.failure;
    return this.notifications.splice(0);
  }

  close(): void {
    this.lifetime.abort();
  }

  private async receive(gateway: Gateway, response: Response, onCreated: () => void): Promise<never> {
    const decoder = new TextDecoder();
    let rest = "";
    for await (const chunk of response.body!) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        const { result } = JSON.parse(line) as { readonly result?: WatchResponse };
        if (result === undefined) throw gateway.failure(response.status, line);
        for (const { type, kv } of result.events ?? []) {
          const value = type === "DELETE" ? null : decode(kv);
          this.notifications.push({ revision: Number(kv.mod_revision), key: gateway.nameOf(kv), value });
        }
        if (Number(result.compact_revision) > 0) this.notifications.push({ compacted: Number(result.compact_revision) });
        if (result.canceled === true)
          throw gateway.failure(
            response.status,
            JSON.stringify({ message: `the watch was canceled: ${result.cancel_reason ?? "compacted"}` }),
          );
        if (result.created === true) onCreated();
      }
    }
    throw new Error("the server has closed the watch");
  }
}

/** A write through the first server must be visible on every other, which shows that they are one cluster. */
async function checkCluster(target: Target, { servers, signal }: Omit<Asked, "session">): Promise<void> {
  const value = encode(servers[0]);
  for (const server of servers) {
    const gateway = await new Gateway(target, server).open(signal);
    const key = gateway.readyKey;
    if (server === servers[0]) await gateway.call("kv/put", { key, value }, signal);
    const { kvs } = await gateway.call("kv/range", { key }, signal);
    if (kvs?.[0]?.value !== value)
      throw new Error(`${server} lacks a key that was written to ${servers[0]}; name only the members of one cluster`);
  }
}

function suggest(service: Service): Suggestion | undefined {
  const { command, env } = service;
  const words = command.join(" ");
  // A word after a flag is its value, as in "--store etcd".
  const runsServer = /(?<!(^|\s)--[\w-]+ )(?<=^|[\s/])etcd(\s|$)/.test(words);
  if (!runsServer && (imageName(service) !== "etcd" || words.includes("etcdctl"))) return undefined;
  const urls = flag(service, "--listen-client-urls") ?? flag(service, "-listen-client-urls") ?? env["ETCD_LISTEN_CLIENT_URLS"];
  const listeners = [...(urls ?? "").matchAll(/(https?):\/\/(?!localhost:|127\.)[^,]*:(\d+)/g)];
  const [, protocol, port = defaultPort] = listeners.find(([, one]) => one === "http") ?? listeners[0] ?? [];
  // Bitnami's image turns authentication on if it has this password.
  const password = env["ETCD_ROOT_PASSWORD"];
  return {
    scheme: "etcd",
    port: Number(port),
    ...(protocol === "https" && { options: { tls: "true" } }),
    ...(password ? { user: "root", password } : {}),
  };
}

/** Keys begin with the path of the connection string, or with "seedquake". */
export const etcd: BuiltInClient<object, Gateway> = {
  name: "etcd",
  schemes: { etcd: defaultPort },
  aliases: { "etcd+http": "etcd", "etcd+https": "etcd?tls=true", etcds: "etcd?tls=true" },
  modules: [],
  options: { reads: ["linearizable", "serializable"] },
  ignoredOptions: ["dial-timeout"],
  needs,
  greeting,
  workloads: ["key-value", "register", "lin-kv", ...setWorkloads, "list-append", "rw-register", "watch"],
  defaults({ options }) {
    const name = options["reads"] === "serializable" ? "set-full" : "key-value";
    return { workload: { [name]: { operations: 100, within: "5s" } } };
  },
  guarantee({ options }) {
    if (options["reads"] !== "serializable")
      return { summary: "linearizable reads, writes and transactions", settings: ["serializable = false"] };
    return { summary: "linearizable writes, and reads from one member's own state", settings: ["serializable = true"] };
  },
  suggest,
  maintenance,
  create(_drivers, target) {
    let watch: Watch | undefined;
    const gateways = new Map<string, Gateway>();
    function follow(op: Operation, { connection, signal }: Context): Promise<unknown> {
      if (op.f === "poll") return watch?.poll() ?? Promise.reject(new NotDone("no watch is open"));
      watch?.close();
      watch = new Watch();
      return watch.open(connection, op["from"], signal);
    }
    return {
      ready: readyWhen({
        form: (asked) => checkCluster(target, asked),
        async rejoin(server, signal) {
          const gateway = await new Gateway(target, server).open(signal);
          await gateway.call("kv/range", { key: gateway.readyKey }, signal);
        },
      }),
      connect(server, { signal }) {
        if (!gateways.has(server)) gateways.set(server, new Gateway(target, server));
        return gateways.get(server)!.open(signal);
      },
      status: etcdStatus(target),
      operate: (op, asked) => (op.f === "watch" || op.f === "poll" ? follow(op, asked) : perform(op, asked)),
    };
  },
};
