/** What scenarios know of the effects that an app's stubs declare. */

import type { NodeId, Selector } from "../../../protocol.ts";
import type { EffectRoutes, EffectSource } from "../../../sim/servers/stubs.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import type { HostedApp } from "../hosted-app.ts";

/** By the role of each stub that has effects. A stub has one node, with the name of its role. */
export function stubsOf({ roles }: Pick<HostedApp, "roles">): Record<string, EffectRoutes> {
  return Object.fromEntries(
    roles.flatMap((role) =>
      "service" in role && Object.keys(role.effects ?? {}).length > 0 ? [[role.name, role.effects!]] : [],
    ),
  );
}

export function effectNamesOf(app: Pick<HostedApp, "roles">): string[] {
  return Object.values(stubsOf(app)).flatMap((effects) => Object.keys(effects));
}

/** Faults name roles, facts and effects alike, so each needs a name of its own. @throws BundleError */
export function checkEffectNames(app: Pick<HostedApp, "name" | "roles" | "facts">): void {
  const effects = effectNamesOf(app);
  const others = [...app.facts, ...app.roles.map(({ name }) => name)];
  const taken = effects.find((name, i) => others.includes(name) || effects.indexOf(name) < i);
  if (taken !== undefined)
    throw new BundleError(`${app.name}: the effect "${taken}" has the name of a role, a fact or another effect; rename it`);
}

/** An effect's name as a target of faults. */
export function callerOf(effect: string): Selector {
  return {
    states: `The server that caused "${effect}" last.`,
    track({ nodes }) {
      let last: NodeId | undefined;
      const onEffect = (data: unknown): void => {
        const { caller } = data as EffectSource;
        if (caller !== undefined && nodes.includes(caller)) last = caller;
      };
      return { facts: { [effect]: onEffect }, current: () => last };
    },
  };
}
