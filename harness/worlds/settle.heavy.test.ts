/** The end of a run: no check may pass only because the final requests have overwritten or repaired something. */

import { describe, expect, it, onTestFinished, vi } from "vitest";
import { faults } from "../faults/index.ts";
import type { Context, Invariant, Node, Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce, runTraced } from "../run/simulate.ts";
import { asExplicit } from "../scenario/explicit.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { writeExplicit } from "../scenario/text/write.ts";
import { workloads } from "../workloads/index.ts";
import { FinalRequests } from "./final-requests.ts";
import { simulated } from "./simulated.ts";
import { Simulation } from "./simulation.ts";

interface Cell {
  readonly atMs: number;
  readonly value: unknown;
}
type Cells = Readonly<Record<string, Cell>>;
type Operation = { readonly f: string; readonly key?: string; readonly value?: unknown };
interface Habits {
  readonly gossips?: boolean;
  readonly readsOn?: string;
  readonly writesFromMs?: number;
  readonly readsFromMs?: number;
}

/** A store in memory that sends all it has with every update. Unless it gossips, only another update repairs a replica. */
function replica(ctx: Context<{ type: "state"; cells: Cells }>, { gossips, readsOn, writesFromMs = 0, readsFromMs = 0 }: Habits) {
  const cells: Record<string, Cell> = {};
  const merge = (others: Cells): void => {
    for (const [key, cell] of Object.entries(others)) {
      if (cell.atMs <= (cells[key]?.atMs ?? -1)) continue;
      cells[key] = cell;
      if (ctx.id === "n1") ctx.fact("copied", { key });
    }
  };
  const spread = (): void => ctx.broadcast({ type: "state", cells: { ...cells } });
  return {
    onStart: () => void (gossips === true && ctx.setTimer("gossip", 200)),
    onTimer() {
      spread();
      ctx.setTimer("gossip", 200);
    },
    onMessage: (_from, message) => merge(message.cells),
    onRequest(request) {
      const { f, key = "", value = null } = request.op;
      if (f === "read") {
        const elements = Object.keys(cells).flatMap((name) => cells[name]!.value ?? []);
        if (readsOn !== undefined && readsOn !== ctx.id) ctx.fail(request, "not the primary");
        else if (ctx.elapsed() < readsFromMs) ctx.fail(request, "loading");
        else ctx.reply(request, key === "" ? elements : (cells[key]?.value ?? null));
      } else if (ctx.elapsed() < writesFromMs) ctx.fail(request, "starting");
      else {
        const name = key === "" ? String(value) : key;
        const had = (cells[name]?.value ?? null) !== null;
        if (f === "remove" && !had) return ctx.reply(request, false);
        ctx.fact("written", { key: name });
        merge({ [name]: { atMs: ctx.now(), value: f === "remove" ? null : value } });
        spread();
        ctx.reply(request, f === "remove" ? true : null);
      }
    },
    inspect: () => ({ size: Object.keys(cells).length }),
  } satisfies Node<{ type: "state"; cells: Cells }, Operation>;
}

const sameSize: Invariant = {
  name: "same size",
  states: "In the end all servers hold as many keys.",
  monitor(_cluster, fail) {
    const sizes = new Map<string, number>();
    return {
      onState: (state, { node }) => void sizes.set(node, (state as { size: number }).size),
      end: () => void (new Set(sizes.values()).size > 1 && fail("The sizes differ.")),
    };
  },
};

function catalogueOf(habits: Habits): Catalogue {
  const protocol: Protocol = {
    name: "store.ts",
    description: "a replicated store",
    transport: "datagram",
    roles: [{ name: "server", default: 3, min: 1 }],
    workloads: ["cells", "key-value", "set-full", "add-remove-set"],
    client: { target: "sticky", tryMs: 200, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [sameSize],
    mutants: [],
    create: (ctx) => replica(ctx as never, habits) as Node,
  };
  const own = { url: "", sha256: "", names: { "other.yaml": { "./store.ts": "store.ts" } } };
  return { protocols: [protocol], workloads, faults, own };
}

function load(lines: string, habits: Habits = {}) {
  const catalogue = catalogueOf(habits);
  return prepare(loadScenario(`protocol: store.ts\nstrategy: random\n${lines}`, "store.yaml", catalogue), catalogue);
}

/** The checks that seeds 1 to 8 violate. */
function violated(lines: string, habits: Habits = {}): readonly string[] {
  const prepared = load(lines, habits);
  const runs = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => runOnce(prepared, seed));
  return [...new Set(runs.flatMap(({ verdict, violation }) => (verdict === "valid" ? [] : (violation?.check ?? verdict))))];
}

const cutOff = (workload: string): string =>
  `clients: 8\nworkload: { ${workload}: { operations: 24, within: 1s } }\nfaults: [{ partition: n1 }]\nsettle: 1s\n`;

describe.each([
  ["converges", `${cutOff("cells")}check: [converges]`],
  ["converges", `${cutOff("set-full")}check: [converges]`],
  ["converges", `${cutOff("add-remove-set")}check: [converges]`],
  ["same size", `${cutOff("set-full")}check: [same size]`],
  [
    "copied",
    `${cutOff("set-full")}check: [converges]\ninvariants: [{ name: copied, after: written, eventually: copied, per: key }]`,
  ],
])("%s (%#)", (check, lines) => {
  it("fails for a store that only a later write repairs", () => expect(violated(lines)).toEqual([check]));
  it("holds for a store that repairs itself", () => expect(violated(lines, { gossips: true })).toEqual([]));
});

describe("the last reads", () => {
  const lines = "clients: 1\nworkload: { cells: { operations: 6, within: 1s } }\ncheck: [converges]\nsettle: 1s\n";

  it("go to every server, before any final request", () => {
    const { history } = runTraced(load(lines), 1);
    const later = history.filter(({ id }) => id.startsWith("probe-")).map(({ input }) => input["replica"] ?? input.f);
    expect(later).toEqual([..."111222333"].map((n) => `n${n}`).concat("read", "write", "read"));
  });

  it("find a server that was cut off and that no client uses", () => {
    const prepared = load(`${lines}faults: [{ partition: n3 }]`);
    expect([1, 2, 3].map((seed) => runOnce(prepared, seed).verdict)).toEqual(["invalid", "invalid", "invalid"]);
  });

  it("may take longer than the settle time", () => {
    expect(violated(lines.replace("within: 1s", "within: 1s, keys: 100"))).toEqual([]);
  });

  it("need not be served by every server", () => {
    const prepared = load(`${lines}`.replace("clients: 1", "clients: { count: 1, target: any }"), { readsOn: "n2" });
    expect(runOnce(prepared, 1).verdict).toBe("valid");
  });

  it("do not give every run more time to accept writes again", () => {
    expect(violated(lines, { writesFromMs: 2_300 })).toEqual(["liveness"]);
  });
});

it("reads a key before a final request overwrites it", () => {
  const lines = (more: string): string =>
    `nodes: 1\nworkload: { key-value: { operations: 4, within: 100ms, mix: { write: 1 }${more} } }
faults: [{ crash: n1, at: 500ms, for: 10ms }]\ncheck: [linearizable]`;
  expect([violated(lines("")), violated(lines(", final-reads: false"))]).toEqual([["linearizable"], []]);
});

it("replays a counterexample in the order that it states", () => {
  const catalogue = catalogueOf({});
  const prepared = load(`${cutOff("set-full")}check: [converges]`);
  const text = writeExplicit(asExplicit(prepared.scenario, 1, prepared.plan(1), catalogue), catalogue);
  const replay = (saved: string) => runOnce(prepare(loadScenario(saved, "saved.yaml", catalogue), catalogue), 1);
  expect(replay(text)).toMatchObject({ verdict: "invalid", digest: runOnce(prepared, 1).digest });
  expect(replay(text.replace("ending: quiet-first", "ending: requests-first")).verdict).toBe("valid");
});

it("waits for a message that a slow lane delays beyond the settle time", () => {
  const lines = `workload: { set-full: { operations: 6, within: 100ms } }\ncheck: [converges]
faults: [{ slow-lane: all, clients: keep, share: 100%, extra: 4s, at: 0s, for: 200ms }]`;
  expect(violated(lines)).toEqual([]);
});

describe("the failed final requests of Linux servers", () => {
  function run(writesFromMs: number) {
    const prepared = load("clients: 1\nworkload: { set-full: { operations: 1, within: 1s } }\ncheck: [invariants]\nsettle: 20s", {
      writesFromMs,
    });
    const protocol = { ...prepared.protocol, world: { ...simulated, hasCompleteServers: true as const } };
    return runTraced({ ...prepared, protocol, invariants: [] }, 1, { plan: { operations: [], faults: [], healAtUs: 0 } });
  }

  it("back off", () => {
    expect(run(10_000).history.length).toBeLessThan(300);
  });

  it("still see a recovery just before the deadline", () => {
    expect([19_900, 20_100].map((ms) => run(ms).verdict)).toEqual(["valid", "invalid"]);
  });
});

describe("the failed last reads of Linux servers", () => {
  function run(readsFromMs: number) {
    const prepared = load("clients: 1\nworkload: { set-full: { operations: 1, within: 1s } }\ncheck: [converges]\nsettle: 20s", {
      readsFromMs,
    });
    const protocol = { ...prepared.protocol, world: { ...simulated, hasCompleteServers: true as const } };
    const setup = { ...prepared, protocol, invariants: [] };
    return runTraced(setup, 2, { plan: { operations: [], faults: [], healAtUs: 0, ending: "quiet-first" } });
  }

  it("back off", () => {
    expect(run(30_000).history.length).toBeLessThan(300);
  });

  it("do not wait again for servers that were awaited as standbys, but grant the whole limit", () => {
    const original = Simulation.prototype.sendFinalRequests;
    vi.spyOn(Simulation.prototype, "sendFinalRequests").mockImplementation(function (this: Simulation, settings) {
      vi.spyOn(FinalRequests.prototype, "findStandbys").mockImplementation(() => {
        this.cluster.runWhile(this.cluster.nowUs + 100_000_000, () => true);
        return [];
      });
      return original.call(this, { ...settings, mayRecoverSlowly: true });
    });
    onTestFinished(() => void vi.restoreAllMocks());
    expect(run(155_000).verdict).toBe("valid");
    expect(run(220_000).violation?.check).toBe("liveness");
  });

  it("still see a recovery just before the deadline", () => {
    expect([39_900, 40_100].map((ms) => run(ms).verdict)).toEqual(["valid", "invalid"]);
  });
});
