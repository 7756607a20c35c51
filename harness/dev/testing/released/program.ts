/** A program written against the first release. It must compile and run with every later version; never change it, only add to it. */

import * as fc from "fast-check";
import { z } from "zod";
import {
  type Asked,
  type Byzantine,
  type Campaign,
  type CasRegisterInput,
  type Catalogue,
  type ClientContext,
  type ClientPolicy,
  type Cluster,
  type ClusterView,
  type Context,
  casRegister,
  checkLinearizable,
  DidNotHappen,
  type Disk,
  DiskError,
  type DrawnFault,
  type Expectation,
  exitStatus,
  type FactSource,
  type Failure,
  type Fault,
  faultArbitrary,
  faults,
  type HereOptions,
  type History,
  HistoryError,
  type HistoryEvent,
  HistoryRecorder,
  type Invariant,
  jsonSchema,
  type KeyValueInput,
  keyValue,
  type Labels,
  type LinearizabilityBudget,
  type LinearizabilityResult,
  type Log,
  loadScenario,
  loadScenarios,
  type Model,
  type Monitor,
  type Ms,
  type Mutant,
  models,
  type Node,
  type NodeId,
  never,
  type Op,
  type OpenOperation,
  type Operation,
  type OptionSpec,
  type Options,
  type OptionValue,
  type Order,
  operationsArbitrary,
  type Plan,
  type PlannedFault,
  type PlannedOperation,
  type Prepared,
  type Protocol,
  planArbitrary,
  prepare,
  type Random,
  type RecordedOperation,
  type RegisterInput,
  type Request,
  type Returned,
  type Role,
  type Run,
  register,
  runHere,
  runOnce,
  runScenarios,
  runTraced,
  type Scalar,
  type Scenario,
  ScenarioError,
  type Selector,
  type Shrunk,
  type SimpleWorkload,
  type Suite,
  shrink,
  simpleWorkload,
  TORN,
  type Tolerance,
  type Torn,
  type TracedRun,
  type TraceRecord,
  type Violation,
  type Workload,
  workloads,
  writeExplicit,
} from "../../../index.ts";

type Message = { readonly type: "copy"; readonly value: unknown };

/** A register whose first server answers; it uses every call of the contract. */
class Copies implements Node<Message, Op> {
  private readonly ctx: Context<Message>;
  private value: unknown = null;

  constructor(ctx: Context<Message>) {
    this.ctx = ctx;
  }

  onStart(): void {
    const { ctx } = this;
    this.value = ctx.disk.read("value") ?? null;
    const log: Log<number> = ctx.disk.log<number>("starts");
    const last: number | Torn | undefined = log.get(log.length - 1);
    if (last === TORN) log.truncate(log.length - 1);
    log.append(log.entries().length);
    ctx.disk.sync();
    ctx.setTimer("beat", 50 as Ms, { n: 1 });
    ctx.fact("started", { value: this.value });
  }

  onRequest(request: Request<Op>): void {
    const { ctx } = this;
    if (ctx.id !== ctx.nodes()[0]) ctx.redirect(request, ctx.nodes()[0]!);
    else if (request.op.f === "read") ctx.reply(request, this.value);
    else if (request.op.f !== "write") ctx.fail(request, "unknown");
    else this.write(request);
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
    const labels: Labels = { node: ctx.id };
    ctx.count("writes", 1, labels);
    ctx.gauge("value", 1);
    ctx.observe("size", 1);
    ctx.log("written", { value: this.value });
  }

  onMessage(_from: NodeId, message: Message): void {
    switch (message.type) {
      case "copy":
        this.value = message.value;
        return;
      default:
        never(message.type);
    }
  }

  onTimer(name: string): void {
    const random: Random = this.ctx.random;
    this.ctx.setTimer(name, random.integer(50, 60) + Math.floor(random.real()) + random.pick([0]) + random.shuffle([0])[0]!);
    this.ctx.cancelTimer("none");
    if (this.ctx.now() < 0 || this.ctx.elapsed() < 0) this.ctx.send(this.ctx.id, { type: "copy", value: 0 });
  }

  inspect(): unknown {
    return { value: this.value };
  }
}

const written: Invariant = {
  name: "one value",
  states: "Only what was written is started with.",
  monitor(cluster: ClusterView, fail: (sentence: string) => void): Monitor {
    const values = new Set<unknown>([null]);
    return {
      facts: {
        written: ({ value }: { value: unknown }, { node, atMs }: FactSource) => {
          if (!cluster.nodes.includes(node) || cluster.role(node) !== "server" || atMs < 0) fail("somebody else wrote");
          values.add(value);
        },
      },
      onReturn({ outcome }: Returned) {
        if (outcome === ("other" as string)) fail("no such outcome");
      },
      onHeal() {},
      end() {},
    };
  },
};

const options: Readonly<Record<string, OptionSpec>> = { beat: { default: "50ms", doc: "How often." } };
const role: Role = { name: "server", default: 3, min: 1 };
const client: ClientPolicy = { target: "any", tryMs: 300, timeoutMs: 1_000, retry: false };
const first: Selector = { states: "The first.", track: (cluster) => ({ current: () => cluster.nodes[0] }) };
const hurry: Order = { doc: "Hurry." };
const lies: readonly Byzantine[] = [];
const tolerance: Tolerance = { wiped: 0 };
const forgetful: Mutant = {
  name: "forgetful",
  breaks: "Keeps nothing.",
  create: (ctx: Context, _options: Options): Node => {
    const node = new Copies(ctx as Context<Message>) as Node;
    node.onStart = () => undefined;
    return node;
  },
};

export const protocol: Protocol = {
  name: "copies",
  description: "a register with copies",
  paper: "none",
  transport: "datagram",
  roles: [role],
  workloads: ["register"],
  client,
  options,
  orders: { hurry },
  selectors: { first },
  bears: lies,
  goals: ["a write"],
  tolerates: () => tolerance,
  invariants: [written],
  mutants: [forgetful],
  create: (ctx) => new Copies(ctx as Context<Message>) as Node,
};

/** A fault of one's own, which calls the world as it was. */
export const fault: Fault<{ readonly meddle: string }, { readonly node: string }> = {
  word: "meddle",
  doc: "Does a little of everything.",
  effect: "something happened",
  lasts: "for",
  schema: z.strictObject({ meddle: z.string() }),
  check: (_item, cluster: Cluster) => (cluster.servers.length > 0 ? [] : [{ path: ["meddle"], message: "nobody there" }]),
  draw: (item) => fc.constant({ node: item.meddle }),
  explicit: ({ node }) => ({ meddle: node }),
  simpler: () => [],
  without: (params, gone) => (gone.has(params.node) ? undefined : params),
  begin(world, id, { node }) {
    for (const to of world.servers.filter((server) => server !== node)) {
      const link = { from: node, to };
      world.cut(id, link);
      world.uncut(id, link);
      world.hold(id, link);
      world.release(id, link);
      world.worsen(id, link, { lossPpm: 10 });
      world.mend(id, link);
    }
    world.pause(id, node);
    world.resume(id, node);
    world.slow(id, node, 10);
    world.unslow(id, node);
    world.jumpClock(id, node, 1_000);
    world.drift(id, node, 10);
    world.undrift(id, node);
    world.freeze(id, node, "wall");
    world.thaw(id, node);
    world.ail(id, node, { kind: "slow", extraUs: 5 });
    world.cure(id, node);
    world.armCrash(id, node, "persists", () => {});
    world.disarmCrash(id, node);
    if (world.isUp(node) && !world.isPaused(node) && world.role(node) === "server" && world.select("first") !== undefined) {
      world.crash(id, node);
      world.restart(id, node);
    }
    world.later(10, () => world.effect(id));
    return () => void world.draw(id, "end");
  },
};

const tickets: SimpleWorkload<unknown, Op, unknown> = {
  name: "tickets",
  doc: "Takes tickets.",
  operations: { take: () => ({ f: "take" }) },
};
export const workload: Workload<never> = simpleWorkload(tickets) as unknown as Workload<never>;

export const catalogue: Catalogue = { protocols: [protocol], workloads, faults: [...faults, fault as unknown as Fault] };

const text = `
protocol: copies
clients: 2
workload: { register: { operations: 20, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ meddle: n1, at: 500ms, for: 100ms }]
runs: 5
`;

/** Everything that the first release could do from a program; returns what came of it. */
export async function everything(folder: string): Promise<Readonly<Record<string, unknown>>> {
  const scenario: Scenario = loadScenario(text, "copies.yaml", catalogue);
  const all: readonly Scenario[] = loadScenarios(text, "copies.yaml", catalogue);
  const expectation: Expectation = scenario.expect;
  const prepared: Prepared = prepare(scenario, catalogue);
  const run: Run = runOnce(prepared, 1);
  const traced: TracedRun = runTraced(prepared, 1);
  const record: TraceRecord = traced.trace[0]!;
  const operation: RecordedOperation = traced.history[0]!;
  const plan: Plan = fc.sample(planArbitrary(scenario, catalogue), { numRuns: 1, seed: 1 })[0]!;
  const planned: readonly [PlannedOperation | undefined, PlannedFault | undefined] = [plan.operations[0], plan.faults[0]];
  const here: HereOptions = { baseSeed: 1, runs: 3 };
  const campaign: Campaign = runHere(scenario, catalogue, here);
  const wrong: Campaign = runHere(loadScenario(`${text}mutant: forgetful\n`, "wrong.yaml", catalogue), catalogue, { runs: 200 });
  const failure: Failure | undefined = wrong.failures[0];
  const violation: Violation | undefined = failure?.violation;
  const suite: Suite = { campaigns: [campaign], baseSeed: 1, interrupted: false };
  const explicit: string = writeExplicit(failure!.scenario, catalogue, ["found here"]);
  const shrunk: Shrunk | undefined =
    failure === undefined
      ? undefined
      : shrink(
          prepare(wrong.scenario, catalogue),
          catalogue,
          failure.seed,
          runOnce(prepare(wrong.scenario, catalogue), failure.seed),
          50,
        );
  const recorder = new HistoryRecorder();
  await recorder.record("a", { f: "write", value: 1 } satisfies Asked, async () => null);
  await recorder.record("b", { f: "read" }, async () => 1);
  const judged: LinearizabilityResult = checkLinearizable([] as unknown as History<RegisterInput, Scalar>, register as never);
  const drawn: DrawnFault = fc.sample(
    faultArbitrary({ crash: "n1" }, { servers: scenario.servers, clients: scenario.clients, selectors: [] }, faults),
    { numRuns: 1, seed: 1 },
  )[0]!;
  const campaigns = await runScenarios(folder, { runs: 1 });
  return {
    names: [all.length, expectation.kind, record.kind, operation.outcome, planned.length, drawn !== undefined],
    runs: [run.verdict, run.digest === traced.digest, campaign.verdict, violation !== undefined, shrunk !== undefined],
    status: exitStatus(suite.campaigns),
    explicit: explicit.includes("format: 1"),
    judged: [judged.verdict, Object.keys(models).length > 0, casRegister !== undefined, keyValue !== undefined],
    schema: typeof jsonSchema(catalogue),
    errors: [ScenarioError, HistoryError, DiskError, DidNotHappen].map((kind) => kind.prototype instanceof Error),
    operations: typeof operationsArbitrary,
    campaigns: campaigns.map(({ verdict }) => verdict),
  };
}

export type Kept = [
  CasRegisterInput,
  KeyValueInput,
  LinearizabilityBudget,
  Model<unknown, unknown, unknown>,
  Operation<unknown, unknown>,
  HistoryEvent,
  OpenOperation,
  ClientContext,
  Disk,
  OptionValue,
];
