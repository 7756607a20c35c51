/** Names the kinds of test that a scenario leaves out, and those that it turns on in a world that cannot do them. */

import { notTested, singleNodeGap } from "../../../text/notes.ts";
import type { Deployment } from "../../../workloads/workload.ts";
import type { Settings } from "../settings.ts";
import { isEnabled, isPossible, type TestKind, testKindNames, testKinds } from "../test-kinds.ts";

export function notesOnKinds(settings: Pick<Settings, "also">, { can, role, nodes }: Deployment): string[] {
  const possible = testKindNames.filter((kind) => isPossible(can, kind));
  const off = possible.filter((kind) => !isEnabled(settings, kind));
  const impossible = testKindNames.filter((kind) => !isPossible(can, kind));
  const recommended = testKindNames.filter((kind) => off.includes(kind) || isEnabled(settings, kind));
  const list = (kinds: readonly TestKind[]): string => kinds.map((kind) => testKinds[kind]).join("; ");
  const reads = isEnabled(settings, "reads") ? "overlapping reads that use no database; " : "";
  const startUp = isEnabled(settings, "start-up") && possible.includes("start-up") ? " and their joint start-up" : "";
  return [
    ...(off.length === 0 ? [] : [`${list(off)}. Give the workload also: [${recommended.join(", ")}]`]),
    ...(!can.seeInside ? [`${list(impossible)}; ${reads}which of the app's code ran. These need the simulation`] : []),
    ...(nodes === 1 ? [singleNodeGap(role, startUp)] : []),
  ].map(notTested);
}
