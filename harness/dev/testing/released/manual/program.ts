/**
 * A program that uses what the manual of 0.13.0 shows, with its types. It must keep compiling and running. Change it only for a break that
 * has an upgrade step in the changelog.
 */

import * as fc from "fast-check";
import { z } from "zod";
import {
  type App,
  type AppNode,
  defineApp,
  httpStub,
  mongodb,
  mysql,
  NotDone,
  type Operation,
  type OperationContext,
  postgres,
  redis,
  smtp,
} from "../../../../hosts/common/define.ts";
import { runNode } from "../../../../hosts/common/maelstrom/node.ts";
import {
  type Catalogue,
  checkBankTotal,
  checkConvergence,
  checkCounterBounds,
  checkKafka,
  checkLinearizable,
  checkSequential,
  checkSessions,
  checkSetFull,
  checkStaleness,
  checkTotalQueue,
  checkTransactions,
  exitStatus,
  type Fault,
  faultArbitrary,
  faults,
  type History,
  HistoryRecorder,
  inMacrotask,
  invariant,
  isolationLevels,
  jsonSchema,
  loadScenario,
  loadScenarios,
  models,
  type Op,
  planArbitrary,
  prepare,
  protocols,
  runInProcess,
  runOnce,
  runScenarios,
  runTraced,
  shrink,
  simpleWorkload,
  type TransactionStep,
  workloads,
  writeExplicit,
} from "../../../../index.ts";
import {
  type Context,
  type EditOperation,
  type Invariant,
  type Node,
  type NodeId,
  never,
  type Protocol,
  quorum,
  type Request,
  TORN,
} from "../../../../protocol.ts";

type Message = { readonly type: "copy"; readonly value: unknown };

/** A register whose first server responds. It keeps its value on disk unless it is forgetful. */
class Copies implements Node<Message, Op> {
  private readonly ctx: Context<Message>;
  private readonly isForgetful: boolean;
  private value: unknown = null;

  constructor(ctx: Context<Message>, isForgetful: boolean) {
    this.ctx = ctx;
    this.isForgetful = isForgetful;
  }

  onStart(): void {
    const { ctx } = this;
    if (!this.isForgetful) this.value = ctx.disk.read("value") ?? null;
    const starts = ctx.disk.log<number>("starts");
    if (starts.get(starts.length - 1) === TORN) starts.truncate(starts.length - 1);
    starts.append(ctx.now());
    ctx.disk.sync();
    ctx.setTimer("beat", 50);
  }

  onRequest(request: Request<Op>): void {
    const { ctx } = this;
    if (ctx.id !== ctx.nodes()[0]) ctx.redirect(request, ctx.nodes()[0]!);
    else if (request.op.f === "read") ctx.reply(request, this.value);
    else if (request.op.f === "write") this.write(request);
    else ctx.fail(request, "unknown");
  }

  private write(request: Request<Op>): void {
    const { ctx } = this;
    this.value = request.op["value"];
    ctx.disk.write("value", this.value);
    ctx.disk.sync();
    ctx.broadcast({ type: "copy", value: this.value }, ctx.peers);
    ctx.reply(request, null);
    ctx.fact("written", { value: this.value });
    ctx.sometimes("a write");
    ctx.count("writes", 1, { node: ctx.id });
    ctx.gauge("elapsed", ctx.elapsed());
    ctx.observe("size", 1);
    ctx.log("written", { value: this.value });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.type === "copy") this.value = message.value;
    else never(message.type);
  }

  onTimer(name: string): void {
    this.ctx.setTimer(name, this.ctx.random.integer(50, 60));
  }

  inspect(): unknown {
    return { value: this.value };
  }
}

export async function collectVotes(ctx: Context): Promise<number> {
  const calls = ctx.peers.map((peer) => ctx.rpc(peer, { type: "vote" }, { timeoutMs: 200 }));
  const votes = await quorum(calls, { accept: (response) => response.ok });
  await ctx.disk.flush();
  await ctx.sleep(10);
  return votes.length;
}

const oneWriter: Invariant = {
  name: "one writer",
  states: "Only the first server writes.",
  monitor: (cluster, fail) => ({
    facts: {
      written(_data, { node }) {
        if (node !== cluster.nodes[0]) fail(`${node} wrote`);
      },
    },
  }),
};

const protocol: Protocol = {
  name: "copies",
  description: "a register with copies",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1 }],
  workloads: ["register"],
  client: { target: "any", tryMs: 300, timeoutMs: 1_000, retry: false },
  options: { beat: { default: "50ms", doc: "How often a server wakes up." } },
  selectors: { first: { states: "The first server.", track: (cluster) => ({ current: () => cluster.nodes[0] }) } },
  goals: ["a write"],
  tolerates: () => ({ wiped: 0 }),
  invariants: [oneWriter],
  mutants: [
    {
      name: "forgetful",
      breaks: "It does not read its disk.",
      create: (ctx) => new Copies(ctx as Context<Message>, true) as Node,
    },
  ],
  create: (ctx) => new Copies(ctx as Context<Message>, false) as Node,
};

const bounce: Fault<{ readonly bounce: string }, { readonly node: string }> = {
  word: "bounce",
  doc: "Crashes a node, and restarts it at the end.",
  effect: "a node crashed",
  lasts: "for",
  schema: z.strictObject({ bounce: z.string() }),
  check: (_item, cluster) => (cluster.servers.length > 0 ? [] : [{ path: ["bounce"], message: "expected a server" }]),
  draw: (item) => fc.constant({ node: item.bounce }),
  explicit: ({ node }) => ({ bounce: node }),
  simpler: () => [],
  without: (params, gone) => (gone.has(params.node) ? undefined : params),
  begin(world, id, { node }) {
    world.crash(id, node);
    return () => world.restart(id, node);
  },
};

const tickets = simpleWorkload({ name: "tickets", doc: "Takes tickets.", operations: { take: () => ({ f: "take" }) } });
const catalogue: Catalogue = { protocols: [...protocols, protocol], workloads, faults: [...faults, bounce as unknown as Fault] };

const text = `
protocol: copies
clients: 2
workload: { register: { operations: 20, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ bounce: n1, at: 500ms, for: 100ms }]
runs: 5
`;

export function runProtocol(): Readonly<Record<string, unknown>> {
  const scenario = loadScenario(text, "copies.yaml", catalogue);
  const prepared = prepare(scenario, catalogue);
  const correct = runInProcess(scenario, catalogue, { baseSeed: 1, runs: 3 });
  const forgetful = loadScenario(`${text}mutant: forgetful\n`, "forgetful.yaml", catalogue);
  const mutant = runInProcess(forgetful, catalogue, { runs: 200, bail: true, shrinkBudget: 0 });
  const { seed } = mutant.failures[0]!;
  const failing = prepare(forgetful, catalogue);
  const shrunk = shrink(failing, catalogue, seed, runOnce(failing, seed), 50);
  const saved = loadScenario(writeExplicit(shrunk.scenario, catalogue, ["found here"]), "saved.yaml", catalogue);
  const strict = { ...protocol, invariants: [invariant({ never: "written" }, { name: "no writes" })] };
  const cluster = { servers: scenario.servers, clients: scenario.clients, selectors: [] };
  const sample = { numRuns: 1, seed: 1 };
  return {
    correct: [runOnce(prepared, 1).verdict, correct.verdict, exitStatus([correct])],
    isRepeatable: runOnce(prepared, 1).digest === runTraced(prepared, 1).digest,
    mutant: [mutant.verdict, exitStatus([mutant])],
    counterexample: runOnce(prepare(saved, catalogue), saved.explicit!.seed).violation?.check,
    invariant: runOnce(prepare(scenario, { ...catalogue, protocols: [strict] }), 1).violation?.check,
    generated: [
      loadScenarios(text, "copies.yaml", catalogue).length,
      fc.sample(planArbitrary(scenario, catalogue), sample)[0]!.faults.length === 1,
      fc.sample(faultArbitrary({ crash: "n1" }, cluster, faults), sample)[0] !== undefined,
    ],
    workloads: [tickets.name],
    schema: typeof jsonSchema(catalogue),
  };
}

export async function runFolder(folder: string): Promise<string[]> {
  const campaigns = await runScenarios(folder, { runs: 1 });
  return inMacrotask(() => campaigns.map(({ verdict }) => verdict));
}

/** Process 1 reads the initial value after the write of process 0 has returned. */
const staleRead: History = [
  {
    process: 0,
    input: { f: "write", value: 1 },
    output: null,
    outcome: "ok",
    invoked: 0,
    returned: 1,
    invokedAtUs: 0,
    returnedAtUs: 1,
  },
  {
    process: 1,
    input: { f: "read" },
    output: null,
    outcome: "ok",
    invoked: 2,
    returned: 3,
    invokedAtUs: 9_000,
    returnedAtUs: 9_001,
  },
];

/** Two overlapping transactions read the same key as unset, and both write it. */
const lostUpdate: History = [0, 1].map((process) => {
  const steps: TransactionStep[] = [
    ["r", "x", null],
    ["w", "x", process + 1],
  ];
  return { process, input: { f: "txn", value: steps }, output: steps, outcome: "ok", invoked: process, returned: process + 2 };
});

export async function checkHistories(): Promise<Readonly<Record<string, unknown>>> {
  const register = models["register"]!;
  const recorder = new HistoryRecorder();
  await recorder.record("a", { f: "write", value: 1 }, async () => null);
  await recorder.record("b", { f: "read" }, async () => 1);
  const levels = isolationLevels.filter((level) => level === "read-committed" || level === "serializable");
  const verdicts = (...results: { verdict: string }[]) => results.map(({ verdict }) => verdict);
  return {
    recorded: checkLinearizable(recorder, register).verdict,
    staleRead: verdicts(
      checkLinearizable(staleRead, register),
      checkStaleness(staleRead, register, 1),
      checkSequential(staleRead, register),
      checkSessions(staleRead, "read-your-writes"),
    ),
    emptyHistory: verdicts(
      checkBankTotal([], 100),
      checkConvergence([], "counter"),
      checkCounterBounds([]),
      checkKafka([]),
      checkSetFull([]),
      checkTotalQueue([]),
    ),
    lostUpdate: verdicts(...levels.map((level) => checkTransactions(lostUpdate, "rw-register", level))),
  };
}

const services = {
  db: postgres({
    sql: ["./schema.sql"],
    setup: "./migrate.js",
    extensions: ["pgcrypto"],
    settings: { fsync: true },
    replicas: 1,
  }),
  cache: redis({ appendfsync: "always", replicas: 1, hosts: ["localhost:6379"] }),
  orders: mysql({ database: "orders", sql: ["./orders.sql"], settings: { "transaction-isolation": "READ-COMMITTED" } }),
  documents: mongodb({ setup: "./seed.js" }),
  payments: httpStub({ hosts: ["payments.example"], responses: { "POST /charges": { id: "1" } } }),
  mail: smtp({ hosts: ["mail.example"] }),
};

export const app: App<Operation, { token: string }> = defineApp({
  description: "a shop",
  roles: {
    api: {
      entry: "./server.js",
      env: (node: AppNode) => ({ NAME: node.id, ROLE: node.role, PEERS: node.peers.join(), DB: node.nodes("db")[0] }),
      envFile: "./.env",
      hosts: ["api.example"],
      args: ["--quiet"],
      nodes: 2,
      files: ["./views"],
      empty: ["./uploads/"],
      modules: ["ejs"],
      replace: { sharp: "./fake-sharp.ts" },
    },
    ...services,
  },
  ready: ({ sqlIdleMs }) => sqlIdleMs > 100,
  setup: ({ client, first }) => ({ token: `${client} ${String(first)}` }),
  async operate(op: Operation, { servers, signal, session }: OperationContext<{ token: string }>) {
    const response = await fetch(`http://${servers[0]}/${op.f}`, { signal, headers: { authorization: session.token } });
    if (response.status === 409) throw new NotDone("conflict");
    return response.json();
  },
  login: async ({ user, fetch }) => ({ authorization: await (await fetch(`/login/${user}`, { method: "POST" })).text() }),
  flows: { buy: (visit) => visit.fetch("/orders", { method: "POST" }) },
  facts: { leader: /^leader of term (?<term>\d+)/ },
  timeoutMs: 1_000,
});

export const offlineApp = defineApp({
  roles: { tab: { page: "./page.ts", profiles: 2, tabs: 3 }, server: { entry: "./server.ts", persistent: false } },
});

/** The script of such a page. */
export function startPage(items: Set<string>): void {
  runNode<never, EditOperation>((ctx) => ({
    onRequest(request) {
      const { op } = request;
      if (op.f === "add") items.add(op.item);
      if (op.f === "remove") items.delete(op.item);
      ctx.reply(request, op.f === "read" ? [...items] : null);
    },
    inspect: () => ({ items }),
  }));
}
