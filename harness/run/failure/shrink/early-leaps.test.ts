import { expect, test } from "vitest";
import { faults } from "../../../faults/index.ts";
import type { Protocol } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { simulated } from "../../../worlds/simulated.ts";
import { prepare } from "../../prepare.ts";
import { runOnce } from "../../simulate.ts";
import { shrink } from "./shrink.ts";

/** Any run with a restart could fail, but only one in five does, and any change to the run can alter the result. */
const chaotic = {
  ...{ name: "chaotic", description: "", paper: "", transport: "datagram", workloads: ["echo"], mutants: [] },
  roles: [{ name: "server", default: 1, min: 1 }],
  client: { target: "any", tryMs: 100, timeoutMs: 200, retry: false },
  tolerates: () => ({ wiped: 0 }),
  create: (ctx) => ({
    onStart: () => ctx.fact("event", { starts: 1 }),
    onRequest(request) {
      ctx.fact("event", { starts: 0 });
      ctx.reply(request, Object(request.op).value);
    },
    onMessage() {},
  }),
  invariants: [
    {
      name: "lucky",
      states: "",
      monitor(_cluster, fail) {
        let [hash, starts] = [0, 0];
        const event = (data: { starts: number }, { atMs }: { atMs: number }) => {
          hash = (hash * 31 + Math.round(atMs * 1000)) % 1_000_003;
          starts += data.starts;
        };
        return { facts: { event }, end: () => void (starts > 1 && hash % 5 === 0 && fail("Bad luck.")) };
      },
    },
  ],
} as Protocol;

/** The operations and faults that are left of the first ten failures, after 40 runs for each. */
function partsLeft(hasCompleteServers: boolean): number {
  const protocol = { ...chaotic, world: { ...simulated, ...(hasCompleteServers && { hasCompleteServers }) } };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = `protocol: chaotic\nstrategy: random\nworkload: { echo: { operations: 100, within: 3s } }\nfaults: [{ crash: any, every: 100ms..200ms, for: 10ms }]`;
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  const failing = Array.from({ length: 80 }, (_, i) => runOnce(prepared, i + 1)).filter(({ verdict }) => verdict === "invalid");
  expect(failing.length).toBeGreaterThanOrEqual(10);
  return failing.slice(0, 10).reduce((sum, run) => {
    let runs = 0;
    const watch = {
      interrupted: () => runs >= 40,
      progress(made: number) {
        runs = made;
      },
    };
    const { after } = shrink(prepared, catalogue, run.seed, run, undefined, watch);
    return sum + after.operations + after.faults;
  }, 0);
}

test("a complete server gets large cuts first, since only a few runs fit into the time for shrinking", () => {
  expect(partsLeft(true)).toBeLessThan(partsLeft(false) / 2);
});
