/** Names the kinds of test that a scenario leaves out, and those that it turns on in a world that cannot do them. */

import { notTested } from "../../text/notes.ts";
import type { Settings } from "../settings.ts";
import { isEnabled, type TestKind, testKindNames, testKinds } from "../test-kinds.ts";

/** The others need the simulation. */
const onRealProcesses: readonly TestKind[] = ["deadlocks", "inputs"];

export interface Deployment {
  readonly isLive: boolean;
  /** The role that takes the requests, and how many nodes it has. */
  readonly role: string;
  readonly nodes: number;
}

export function notesOnKinds(settings: Pick<Settings, "also">, { isLive, role, nodes }: Deployment): string[] {
  const possible = isLive ? onRealProcesses : testKindNames;
  const off = possible.filter((kind) => !isEnabled(settings, kind));
  // The search for hazards reports its own kinds if they are on and cannot run.
  const impossible = testKindNames.filter(
    (kind) => !possible.includes(kind) && (kind === "background" || !isEnabled(settings, kind)),
  );
  const recommended = testKindNames.filter((kind) => off.includes(kind) || isEnabled(settings, kind));
  const list = (kinds: readonly TestKind[]): string => kinds.map((kind) => testKinds[kind]).join("; ");
  return [
    ...(off.length === 0 ? [] : [`${list(off)}. Give the workload also: [${recommended.join(", ")}]`]),
    ...(isLive ? [`${list(impossible)}; which of the app's code ran. These need the simulation`] : []),
    ...(nodes === 1
      ? [`two nodes of ${role}${isEnabled(settings, "start-up") ? " and their joint start-up" : ""}, as this case has one`]
      : []),
  ].map(notTested);
}
