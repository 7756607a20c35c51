/** What `tolerated` does to the tabs of a browser. A page cannot refuse any of it, so none of it needs a declaration. */

import type { Cluster } from "../../faults/fault.ts";
import type { pageMoments } from "../../sim/model/pages.ts";
import type { Item } from "./tolerated-targets.ts";

/** A range of shares of the time in which clients work, as a scenario writes it. */
type Percent = (min: number, max: number) => string;

/** A reload leaves its tab empty only while the page is fetched. */
const reloading = { for: "5ms..200ms" };

/** Each of these strikes the tab that has just had its moment. It does so once, but the planner repeats it in some runs. */
function aimedItems(percent: Percent): Item[] {
  const aim = (word: string, fact: (typeof pageMoments)[number], moment: object, options: object): Item => ({
    name: `${word === "terminate" ? "reload" : word}-at-${fact}`,
    [word]: fact,
    when: { fact, ...moment },
    ...options,
  });
  const stopping = { for: percent(2, 20) };
  return [
    aim("terminate", "storage-commit", { nth: "1..40" }, reloading),
    aim("kill", "storage-commit", { nth: "1..40" }, reloading),
    aim("pause", "storage-commit", { nth: "1..40" }, stopping),
    aim("terminate", "overlapping-commit", { nth: "1..6" }, reloading),
    aim("kill", "overlapping-commit", { nth: "1..6" }, reloading),
    aim("terminate", "page-load", { nth: "1..6", delay: "3ms" }, reloading),
    aim("kill", "page-load", { nth: "1..6", delay: "10ms" }, reloading),
    aim("pause", "page-load", { nth: "1..6", delay: "5ms" }, stopping),
    aim("close", "lock-grant", { nth: "1..3" }, { for: percent(1, 20) }),
    aim("pause", "lock-grant", { nth: "1..3" }, stopping),
    // Any later load could take the lock, and so hide that no open tab does.
    { name: "leave-holder-closed", close: "lock-grant", reopen: false, every: percent(95, 99), ...reloading },
  ];
}

/** Empty without tabs. The generic items of `tolerated` add pauses and the faults of single connections. */
export function pageItems({ profiles = {}, servers }: Cluster, percent: Percent): Item[] {
  const tabs = Object.values(profiles).flat();
  if (tabs.length === 0) return [];
  const sometimes = { every: percent(15, 40) };
  const rarely = { every: percent(30, 70) };
  const roles = [...new Set(servers.filter(({ id }) => tabs.includes(id)).map(({ role }) => role))];
  const ofRoles = roles.flatMap((role): Item[] => {
    const named = (name: string): string => `${name}-${role.replaceAll(".", "-")}`;
    return [
      { name: named("reload"), terminate: role, ...sometimes, ...reloading },
      { name: named("reload-often"), terminate: role, every: percent(5, 15), ...reloading },
      { name: named("close"), close: role, ...sometimes, for: percent(1, 25) },
      { name: named("leave-closed"), close: role, reopen: false, every: percent(35, 95), ...reloading },
      { name: named("crash"), kill: role, between: "handlers", ...sometimes, for: percent(0, 15) },
      { name: named("hide"), hide: role, ...sometimes, for: percent(5, 40) },
      { name: named("go-offline"), offline: role, ...sometimes, for: percent(2, 40) },
    ];
  });
  const ofProfiles = Object.entries(profiles).flatMap(([profile, own]): Item[] => {
    const once = { every: percent(50, 95), for: percent(1, 10) };
    return [
      { name: `restart-${profile}`, close: own, ...once },
      { name: `crash-${profile}`, kill: own, between: "handlers", ...once },
      ...(own.length < servers.length ? [{ name: `cut-off-${profile}`, partition: own, ...rarely, for: percent(5, 50) }] : []),
    ];
  });
  return [...ofRoles, ...ofProfiles, ...aimedItems(percent)];
}
