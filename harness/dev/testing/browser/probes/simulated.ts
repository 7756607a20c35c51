/** Runs probes in the simulation, as a user's page under an explicit plan: each step has its time, and each action is a fault. */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { runPages } from "../../../../hosts/browser/testing/pages.ts";
import { codeOf, idleMs, isAction, outcomeOf, type Probe, pageScript, type Step } from "./probe.ts";

const nodes = { a: "tab1", b: "tab2", c: "tab3" };
const date = "2030-01-01T00:00:00Z";
const endings: Readonly<Record<string, string>> = { reload: "terminate", close: "close", kill: "kill" };
/** The faults that last until another action. */
const spells: Readonly<Record<string, readonly [fault: string, until: string]>> = {
  stop: ["pause", "resume"],
  hide: ["hide", "show"],
  offline: ["offline", "online"],
  "fill disk": ["full-disk", "free disk"],
};

/** Long enough for a step that gets what it waits for. */
function lengthMs([, text]: Step, isHidden: boolean): number {
  if (text === "stay idle") return idleMs;
  const waits = [...text.matchAll(/\bwait\((\d+)\)/g)].reduce((sum, [, ms]) => sum + Number(ms), 0);
  return (
    300 +
    waits +
    400 * (text.match(/\b(?:heard|until|recorded|fetch|for|install|get|ask)\b/g)?.length ?? 0) +
    (isHidden ? 2_000 : 0)
  );
}

interface Timetable {
  readonly calls: { readonly probe: number; readonly node: string; readonly code: number; readonly atMs: number }[];
  readonly faults: object[];
  readonly endMs: number;
}

function schedule(probes: readonly Probe[], code: readonly string[]): Timetable {
  const calls: Timetable["calls"] = [];
  const faults: object[] = [];
  let endMs = 1_000;
  for (const [probe, { steps }] of probes.entries()) {
    // As in Chromium, each probe begins with new loads.
    const all = [...steps, ...[...new Set(steps.map(([tab]) => tab))].map((tab): Step => [tab, "reload"])];
    const isHidden = steps.some(([, text]) => text === "hide");
    const times = [endMs];
    for (const step of all) times.push(times.at(-1)! + lengthMs(step, isHidden));
    for (const [i, [tab, text]] of all.entries()) {
      const [node, atMs] = [nodes[tab], times[i]!];
      const [fault = endings[text], until] = spells[text] ?? [];
      const forMs = until === undefined ? 50 : times[all.findIndex(([, other], j) => j > i && other === until)]! - atMs;
      if (!isAction(text)) calls.push({ probe, node, code: code.indexOf(text), atMs });
      if (text === "kill service worker") faults.push({ kill: "service-worker", at: `${atMs}ms`, for: "50ms" });
      if (fault === undefined) continue;
      faults.push({ [fault]: node, at: `${atMs}ms`, for: `${forMs}ms`, ...(fault === "kill" && { between: "handlers" }) });
    }
    endMs = times.at(-1)!;
  }
  return { calls, faults, endMs };
}

/** The package that the server imports, as files of the project. */
export function filesOfWs(): Record<string, string> {
  const cwd = dirname(createRequire(import.meta.url).resolve("ws"));
  return Object.fromEntries(
    globSync("**", { cwd }).map((file) => [`node_modules/ws/${file}`, readFileSync(join(cwd, file), "utf8")]),
  );
}

/** The outcomes of each probe, one for each seed. */
export async function simulate(probes: readonly Probe[], seeds: number): Promise<string[][]> {
  const code = codeOf(probes);
  const { calls, faults, endMs } = schedule(probes, code);
  const page = `${pageScript(code)}
    for (const [i, { probe, node, code, atMs }] of ${JSON.stringify(calls)}.entries()) {
      const inMs = Date.parse("${date}") + atMs - Date.now();
      const run = async () => console.log("step", i, (await runStep(code, "probe" + probe + ".")) ?? "");
      if (node === process.env.HOSTNAME && inMs > 0) setTimeout(run, inMs);
    }`;
  const server = `process.env.PORT = "3000"; ${readFileSync(join(import.meta.dirname, "server.js"), "utf8")}`;
  const role = { profiles: 1, tabs: 3 };
  const files = {
    ...filesOfWs(),
    "public/imported.js": "",
    "public/service-worker.js": readFileSync(join(import.meta.dirname, "service-worker.js"), "utf8"),
  };
  const runs = await runPages({ page, server, role, files, faults, forMs: endMs, seeds, scenario: { date } });
  const resultsOf = ({ lines, run }: (typeof runs)[number]): (string | undefined)[] => {
    if (run.verdict !== "valid") throw new Error(`the probes' run is ${run.verdict}: ${run.violation?.sentence}`);
    const printed = Object.values(nodes).flatMap(lines);
    return calls.map((_, i) => {
      const line = printed.find((one) => `${one} `.startsWith(`step ${i} `));
      return line === undefined ? '"the step did not finish"' : line.slice(`step ${i} `.length) || undefined;
    });
  };
  const results = runs.map(resultsOf);
  return probes.map((_, probe) => results.map((all) => outcomeOf(all.filter((_, i) => calls[i]!.probe === probe))));
}
