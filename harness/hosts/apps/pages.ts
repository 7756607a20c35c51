/** What scenarios know of the pages of an app, without the browser's code. */

import type { Selector } from "../../protocol.ts";
import { pageMoments } from "../../sim/model/pages.ts";
import type { World } from "../../worlds/world.ts";
import { selectorOf } from "../common/facts.ts";
import type { HostedApp } from "./hosted-app.ts";

/** By role: the number of tabs in each profile. */
function tabsOf({ roles }: HostedApp): ReadonlyMap<string, number> {
  return new Map(roles.flatMap((role) => ("page" in role && role.page ? [[role.name, role.page.tabs] as const] : [])));
}

/** A tab's profile follows from the number in its name, so that it stays the same when shrinking removes other tabs. */
export function pageCapabilities(hosted: HostedApp): Pick<World, "profileOf"> {
  const tabs = tabsOf(hosted);
  if (tabs.size === 0) return {};
  return {
    profileOf({ id, role }) {
      if (!tabs.has(role)) return undefined;
      const number = Number(/\d*$/.exec(id.slice(role.length))![0]) || 1;
      return `profile${Math.ceil(number / tabs.get(role)!)}`;
    },
  };
}

export function pageSelectors(hosted: HostedApp): Record<string, Selector> {
  return tabsOf(hosted).size === 0 ? {} : Object.fromEntries(pageMoments.map((fact) => [fact, selectorOf(fact)]));
}
