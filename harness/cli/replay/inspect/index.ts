/** Makes a run for the tools that look inside it. */

import { inspectRuns, type OpenRun } from "../../../hosts/apps/open-run.ts";
import { readRecorded } from "../../../project/load.ts";
import { secretsOf } from "../../../run/secrets.ts";
import { scenarioOfSeed } from "../../../run/seeds.ts";
import { runTraced } from "../../../run/simulate.ts";
import { type Catalogue, protocolOf, worldOf } from "../../../scenario/catalogue.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { visible } from "../../../text/data.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { requireRepeating } from "../../open-scenario.ts";
import { complain, exit } from "../../terminal.ts";
import { UsageError } from "../../usage.ts";
import { momentOf } from "../moment.ts";
import { execTool } from "./exec.ts";
import { type InspectFlags, inspectingFlagOf, needsLinuxServers } from "./flags.ts";
import { gdbTargetOf, gdbTool } from "./gdb.ts";
import { pcapTool } from "./pcap.ts";
import { type Preview, previewRun } from "./preview.ts";
import { saveDisksTool } from "./save-disks.ts";
import type { Tool } from "./tool.ts";

/** Thrown out of a run that is not needed any more. */
const done = Symbol("done");

/** Returns the exit code. @throws UsageError */
export async function inspect(scenario: Scenario, seed: number, catalogue: Catalogue, flags: InspectFlags): Promise<number> {
  const flag = inspectingFlagOf(flags)!;
  requireRepeating(scenario, flag);
  const { executableRoles = [], goPrograms } = worldOf(protocolOf(scenario, catalogue));
  const { servers } = scenarioOfSeed(scenario, seed);
  const nodes = servers.filter(({ role }) => executableRoles.includes(role)).map(({ id }) => id);
  if (nodes.length === 0 && goPrograms === undefined) throw needsLinuxServers(scenario.file, flag);
  const secrets = secretsOf(scenario, catalogue).all;
  const mask = (text: string): string => visible(secrets.mask(text));
  const tools: Tool[] = [];
  try {
    // They reach the moment in this order, and the command comes last because it changes the run.
    if (flags.saveDisks !== undefined) tools.push(saveDisksTool(flags.saveDisks));
    if (flags.pcap !== undefined) tools.push(pcapTool(flags.pcap));
    if (flags.gdb !== undefined) {
      const target = gdbTargetOf(flags.gdb);
      nodeOf("--gdb", target.node, nodes);
      tools.push(await gdbTool(target, flags.until !== undefined));
    }
    if (flags.exec !== undefined) {
      const [, node = flags.exec, container] = /^([^/]+)\/(.+)$/.exec(flags.exec) ?? [];
      tools.push(execTool({ node: nodeOf("--exec", node, nodes), container }, flags.argv ?? [], mask));
    }

    const recorded = readRecorded(scenario.file, scenario, seed, flags.out);
    const preview = await inMacrotask(() => previewRun(scenario, seed, { catalogue, tools, recorded }));
    if (preview.note !== undefined) complain(`note: ${mask(preview.note)}`);
    const atUs = flags.until === undefined ? undefined : momentOf(flags.until, preview.whole).atUs;
    const digest = await inMacrotask(() => showRun(preview, atUs, tools));
    const isSame = digest === undefined ? undefined : digest === preview.whole.digest;
    const codes = tools.map((tool) => tool.finish?.(isSame));
    return codes.findLast((code) => code !== undefined) ?? exit.asExpected;
  } finally {
    for (const tool of tools) await tool.close?.();
  }
}

function nodeOf(flag: string, name: string, nodes: readonly string[]): string {
  if (nodes.includes(name)) return name;
  throw new UsageError(
    `${flag}: expected a node that is an executable or a container, found ${name}; ${didYouMean(name, nodes)}`,
    "option-value",
  );
}

/** Returns the digest, or undefined if the run has ended at the moment. */
function showRun({ prepared, whole, index }: Preview, atUs: number | undefined, tools: readonly Tool[]): string | undefined {
  let current = -1;
  let hasReached = false;
  let result: string | undefined;
  function advance(run: OpenRun, toUs: number): void {
    if (hasReached || atUs === undefined || toUs <= atUs) return;
    hasReached = true;
    for (const tool of tools) tool.atMoment?.(run, atUs);
    if (!tools.some(({ continuesRun }) => continuesRun === true)) throw done;
  }
  function begin(run: OpenRun): void {
    current++;
    if (current !== index) return;
    for (const tool of tools) tool.begin?.(run);
    run.cluster.beforeAdvance((toUs) => advance(run, toUs));
  }
  function end(run: OpenRun, digest: string): void {
    if (current !== index) return;
    advance(run, Number.POSITIVE_INFINITY);
    for (const tool of tools) tool.atEnd?.(run);
    result = digest;
    throw done;
  }
  try {
    inspectRuns({ begin, end }, () => runTraced(prepared, whole.seed));
  } catch (error) {
    if (error === done) return result;
    throw error;
  }
  throw new Error("the run that was to be inspected was not made again");
}
