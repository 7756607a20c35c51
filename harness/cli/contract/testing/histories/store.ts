/** A key-value store on two servers, with bugs and harmless edits that a commit can switch on. */

/**
 * No bug changes when another one shows.
 * - stale: after two writes of x in a row, a read returns the first.
 * - unsynced: writes of y are not synced. It violates the same check.
 * - epoch: a restart reuses the number of the first start. It ends most runs before the others show.
 * - rare: a write throws, at few seeds.
 */
export const bugs = ["stale", "unsynced", "epoch", "rare"] as const;
export type Bug = (typeof bugs)[number];

/** "renamed" gives the messages and the fact other names, and the scenario follows it. */
export const edits = ["logs", "slower", "heartbeat", "renamed"] as const;
export type Edit = (typeof edits)[number];

export const runs = 12;

export function protocolWith(changes: ReadonlySet<Bug | Edit>): string {
  const has = (change: Bug | Edit): boolean => changes.has(change);
  const [forward, result, started] = has("renamed") ? ["execute", "executed", "booted"] : ["forward", "result", "started"];
  return `export const protocol = {
  name: "store", description: "The first server stores, and the other one forwards.", transport: "datagram",
  roles: [{ name: "server", default: 2, min: 2 }], workloads: ["key-value"],
  client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false },
  tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create(ctx) {
    const waiting = new Map();
    let isUnlucky, writes = [];
    function execute({ f, key, value }) {
      const before = writes;
      writes = f === "write" && key === "x" ? [value, ...writes] : [];
      if (f === "read") return ${has("stale")} && key === "x" && before.length > 1 ? before[1] : ctx.disk.read(key) ?? null;
      if (${has("rare")} && isUnlucky) throw new Error("out of space");
      ctx.disk.write(key, value);
      if (!(${has("unsynced")} && key === "y")) ctx.disk.sync();
      return null;
    }
    return {
      onStart() {
        const epoch = (ctx.disk.read("epoch") ?? 0) + 1;
        ctx.disk.write("epoch", epoch);
        ctx.disk.sync();
        isUnlucky = ctx.random.integer(1, 16) === 1 && epoch === 1;
        if (ctx.id === "n1") ctx.fact("${started}", { epoch: ${has("epoch")} ? 1 : epoch });
        if (${has("heartbeat")}) ctx.setTimer("heartbeat", 200);
      },
      onRequest(request) {
        if (${has("logs")}) ctx.log("request", request.op);
        waiting.set(request.id, request);
        ctx.setTimer("send " + request.id, ${has("slower") ? 11 : 10}, request.id);
      },
      onTimer(name, id) {
        if (name !== "heartbeat") return ctx.send("n1", { type: "${forward}", id, op: waiting.get(id).op });
        ctx.broadcast({ type: "heartbeat" });
        ctx.setTimer(name, 200);
      },
      onMessage(from, { type, id, op, value }) {
        if (type === "${forward}") ctx.send(from, { type: "${result}", id, value: execute(op) });
        if (type === "${result}" && waiting.has(id)) ctx.reply(waiting.get(id), value);
      },
    };
  },
};
`;
}

export function scenarioWith(changes: ReadonlySet<Bug | Edit>): string {
  const fact = changes.has("renamed") ? "booted" : "started";
  return `protocol: ../store.js
clients: 1
workload: { key-value: { operations: 30, within: 3s, keys: 2, mix: { read: 1, write: 1 } } }
faults: [{ crash: n1, between: handlers, every: 400ms..800ms, for: 5ms..20ms }]
invariants: [{ name: fresh epochs, at-most-one: ${fact}, per: epoch, once: true }]
strategy: random
runs: ${runs}
`;
}
