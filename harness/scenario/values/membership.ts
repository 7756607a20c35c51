/** Decides whether the members of a scenario's cluster change, and provides the spares that this needs. */

import type { Role } from "../../protocol.ts";
import type { System } from "../../worlds/world.ts";
import { type Catalogue, worldOf } from "../catalogue.ts";
import type { ReadItem } from "../items.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { isMarkedExplicit } from "../stored/format.ts";
import { toleratedWord } from "../tolerated.ts";

/** A spare of a program costs the start of a process in every run. */
const defaultSpares = { protocol: 3, program: 1, app: 1 };

/** The role whose members the operator changes in this scenario. Undefined if there is none. */
export function changingRole(
  file: ScenarioFile,
  items: readonly ReadItem[],
  protocol: System,
  catalogue: Catalogue,
  report: Report,
): Role | undefined {
  const { runs, isLive } = worldOf(protocol);
  for (const [i, claim] of (file.supports ?? []).entries())
    if ((claim === "overlapping-changes" || claim === "rejoin") && !file.supports?.includes("membership"))
      report(["supports", i], "does-not-go-together", `${claim} is about membership changes; add "membership"`);
  if (runs !== "protocol") {
    if (!file.supports?.includes("membership") || (runs === "app" && isLive === true)) return undefined;
    if (runs === "app" && file.old !== undefined)
      report(
        ["supports"],
        "does-not-go-together",
        'the members of an app cannot change during an upgrade; remove "membership" or "old"',
      );
    return protocol.roles[0];
  }
  const roles = protocol.roles.filter(({ membership }) => membership);
  if (roles.length > 1) {
    const found = roles.map(({ name }) => name).join(" and ");
    report(["protocol"], "cluster", `expected at most one role with \`membership\`, found ${found}; remove it from the others`);
  }
  const change = items.find(({ fault }) => fault.traits?.changesMembers === true);
  const hasOrders = changesByOrders(items, protocol);
  const isDeclared = file.supports?.includes("membership") === true;
  if (isDeclared && roles.length === 0)
    report(
      ["supports"],
      "cluster",
      `no role of ${protocol.name} has \`membership: true\`; add that to a role, or remove this key`,
    );
  if ((change !== undefined || isDeclared) && hasOrders) {
    const message = `${change?.fault.word ?? "the operator"} must know the members, but this scenario also gives orders that change them; remove one of the two`;
    report(change?.path ?? ["supports"], "does-not-go-together", message);
  }
  const isImplied = leavesItToTheRole(file) && asksForChanges(roles[0], file, catalogue) && file.old === undefined && !hasOrders;
  return change !== undefined || isDeclared || isImplied ? roles[0] : undefined;
}

/** Code and invariants that were written on top of a protocol may assume fixed members, although its role does not. */
function asksForChanges(role: Role | undefined, file: ScenarioFile, { invariants = [] }: Catalogue): boolean {
  if (typeof role?.membership !== "object") return role?.membership === true;
  const hasOwnInvariants = file.invariants !== undefined || invariants.some(({ name }) => [file.check].flat().includes(name));
  return role.membership.impliedFor === file.protocol && !hasOwnInvariants;
}

function leavesItToTheRole({ faults, supports }: ScenarioFile): boolean {
  return faults?.includes(toleratedWord) === true && supports === undefined;
}

/** Whether the scenario gives orders that change the members without the operator's knowledge. */
function changesByOrders(items: readonly ReadItem[], { orders = {} }: System): boolean {
  const changing = Object.keys(orders).filter((name) => orders[name]!.changesMembers === true || orders[name]!.shrinks === true);
  return items.some(({ fault, item }) => {
    const given = [(item as { readonly order?: string | string[] }).order ?? "any"].flat();
    return fault.word === "operate" && changing.some((name) => given.includes(name) || given.includes("any"));
  });
}

/** The value of `spare`, with its default for a role whose members change. */
export function sparesAsked(file: ScenarioFile, protocol: System, changing: Role | undefined): ScenarioFile["spare"] {
  if (file.spare !== undefined || changing === undefined || isMarkedExplicit(file)) return file.spare;
  return { [changing.name]: defaultSpares[worldOf(protocol).runs] };
}
