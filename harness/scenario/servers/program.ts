/** The keys that describe a program or an app: `args`, `supports` and `program-hash`. */

import type { Scenario } from "../../worlds/scenario.ts";
import type { System, World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** Why a value of `supports` does not apply. */
const forProtocols: Readonly<Record<string, string>> = {
  persistence: "`tolerated` crashes the nodes of a protocol without this; remove it",
  failover: "a protocol declares this in its definition; write `survivesWithout` there",
  "disk-errors": "a protocol declares this in its definition; write `toleratesDiskErrors: true` there",
  "clock-jumps": "a protocol declares this in its definition; write `ignoresWallClock: true` there",
};
const noMaintenance =
  "this system has no built-in client with maintenance operations; remove it, or list your own under `maintenance` in an app file";
const onlyForApps = "only the files of an app can be damaged; remove it";

function problemOfReconnection({ network }: ScenarioFile, { transport }: System, runs: World["runs"]): string | undefined {
  if (runs === "program")
    return typeof network === "object" && network.reliable === true
      ? undefined
      : "only reliable links have connections that can break; add `network: { reliable: true }`, or remove the entry";
  return runs === "protocol" && transport === "datagram"
    ? "this protocol uses datagrams, which have no connections; remove it"
    : `\`tolerated\` breaks the connections of ${runs === "app" ? "an app" : "a protocol on streams"} without this; remove it`;
}

/** `written`: the key `args` of the scenario, or of its `old`. */
export function compileArguments(written: ScenarioFile["args"], { runs }: World, report: Report): Pick<Scenario, "args"> {
  if (written === undefined) return {};
  const instead = runs === "app" ? "write `args` in the role, in the app's file" : "write `options` instead";
  if (runs !== "program")
    report(["args"], "does-not-go-together", `only a Maelstrom node takes arguments here; ${instead}`, "key");
  return { args: written.map(String) };
}

/** Reports these keys where they do not apply. Returns the note that the program has changed, if it has. */
export function readProgramKeys(
  file: ScenarioFile,
  system: System,
  { runs, programHash }: World,
  report: Report,
): readonly string[] {
  if (runs === "protocol" && file["program-hash"] !== undefined)
    report(
      ["program-hash"],
      "does-not-go-together",
      "this key describes a Maelstrom node's program, and the scenario has none; remove it",
      "key",
    );
  for (const [i, feature] of (file.supports ?? []).entries()) {
    const usual = runs === "protocol" ? forProtocols[feature] : undefined;
    let problem = feature === "damaged-files" && runs !== "app" ? onlyForApps : usual;
    if (feature === "maintenance" && system.builtInMaintenance === undefined && !system.maintenance?.length)
      problem = noMaintenance;
    if (feature === "reconnection") problem = problemOfReconnection(file, system, runs);
    if (problem !== undefined) report(["supports", i], "does-not-go-together", problem);
  }
  const saved = file["program-hash"];
  if (saved === undefined || programHash === undefined || saved === programHash) return [];
  return [
    `the program has changed since this counterexample was saved (then ${saved}, now ${programHash}), so its run may differ`,
  ];
}
