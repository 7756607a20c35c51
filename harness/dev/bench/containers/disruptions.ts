/** The standard disruptions on real containers, as docs/reference/disruptions.md describes them. */

import { setTimeout as sleep } from "node:timers/promises";
import { type DisruptionName, disruptionNames } from "../../../check/servers/disruptions.ts";
import type { Clients } from "./clients.ts";
import type { Cluster } from "./cluster.ts";
import type { Containers } from "./containers.ts";
import type { System } from "./system.ts";
import { nowUs, until } from "./waiting.ts";

/** The roles are those from before the disruption. */
export interface Target {
  readonly cluster: Cluster;
  readonly containers: Containers;
  readonly clients: Clients;
  readonly primary: string;
  readonly replica: string;
}

type Ending = "kill" | "stop" | "recreate";

const downUs = { one: 100_000, all: 1_000_000 } as const;
const overlapMs = 1_000;
const aloneMs = 5_000;
const pollMs = 50;
/** These are the times of planner/servers/reactive/disruptions/returning-primary.ts. */
const returningMs = { lead: 450, notice: 3_000 } as const;

/** Returns whether the cluster is whole and takes writes within the time limit. */
export function awaitRecovery({ cluster, clients }: Target): Promise<boolean> {
  const fromUs = nowUs();
  return until(async () => clients.workSince(fromUs) && (await cluster.isWhole()));
}

function awaitTakeover({ cluster, primary }: Target, maxMs?: number): Promise<boolean> {
  return until(async () => (await cluster.having("primary", primary)).length > 0, pollMs, maxMs);
}

async function awaitService(target: Target): Promise<void> {
  const fromUs = nowUs();
  if (!(await awaitTakeover(target))) return;
  await sleep(overlapMs);
  await until(async () => target.clients.workSince(fromUs));
}

/** `meanwhile` runs while the server is down, and delays its start. */
async function restart(
  { containers }: Target,
  ending: Ending,
  server: string,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  let fromUs = await containers.end(ending === "kill" ? "kill" : "stop", [server]);
  if (meanwhile !== undefined) fromUs = await meanwhile().then(nowUs);
  if (ending === "recreate") await containers.create([server]);
  await containers.start([server], fromUs + downUs.one);
}

/** Clients use the other servers during this restart. */
function restartAvoided(...args: Parameters<typeof restart>): Promise<void> {
  const [{ clients }, , server] = args;
  const stopAvoiding = clients.avoid(server);
  return restart(...args).finally(stopAvoiding);
}

async function restartCutOff(target: Target, ending: "kill" | "recreate"): Promise<void> {
  const { clients, containers, replica } = target;
  const stopAvoiding = clients.avoid(replica);
  let heal = ending === "kill" ? await containers.cutOff(replica) : undefined;
  await restart(target, ending, replica, async () => {
    heal ??= await containers.cutOff(replica);
  });
  await sleep(aloneMs);
  await heal!();
  stopAvoiding();
}

async function restartAll({ containers }: Target, ending: "stop" | "recreate"): Promise<void> {
  const endedUs = await containers.end("stop", containers.services);
  if (ending === "recreate") await containers.create(containers.services);
  await containers.start(containers.services, endedUs + downUs.all);
}

/** Restarts the primary after `maxMs` at the latest. Returns how long the wait and the start took. */
async function killUntilPromotion(target: Target, maxMs = 90_000): Promise<{ waitMs: number; startMs: number }> {
  const killedMs = Date.now();
  let waitMs = 0;
  await restartAvoided(target, "kill", target.primary, async () => {
    await awaitTakeover(target, killedMs + maxMs - Date.now());
    waitMs = Date.now() - killedMs;
  });
  const { fromUs, toUs } = target.containers.starts.at(-1)!;
  return { waitMs, startMs: (toUs - fromUs) / 1_000 };
}

/** If the primary has returned too late to get writes, its successor is killed and returns slightly earlier. */
async function returnInFailover(target: Target): Promise<void> {
  const { cluster, containers, clients, primary } = target;
  const { waitMs, startMs } = await killUntilPromotion(target);
  const returnedUs = nowUs();
  const getsWrites = async (): Promise<boolean> =>
    (clients.lastSuccessUs.get(containers.addressOf(primary)) ?? 0) >= returnedUs &&
    (await cluster.having("primary")).includes(primary);
  const downMs = waitMs - startMs - returningMs.lead;
  if (downMs <= 0 || (await until(getsWrites, pollMs, returningMs.notice))) return;
  if (!(await awaitRecovery(target))) return;
  const next = { ...target, primary: (await cluster.having("primary"))[0]! };
  await killUntilPromotion(next, downMs);
  await awaitTakeover(next, returningMs.notice);
}

/** A new row of the table needs an entry here. */
export const realDisruptions: Readonly<Record<DisruptionName, ((target: Target) => Promise<unknown>) | undefined>> = {
  async "cut-off"(target) {
    const stopAvoiding = target.clients.avoid(target.primary, false);
    const heal = await target.containers.cutOff(target.primary);
    await awaitService(target);
    await heal();
    stopAvoiding();
  },
  async pause(target) {
    const stopAvoiding = target.clients.avoid(target.primary);
    await target.containers.send("pause", target.primary);
    await awaitService(target);
    await target.containers.send("unpause", target.primary);
    stopAvoiding();
  },
  kill: (target) => restartAvoided(target, "kill", target.primary),
  "returns-in-failover": returnInFailover,
  "replica-restart": (target) => restartCutOff(target, "kill"),
  async "rolling-restart"(target) {
    const left = new Set(target.containers.services);
    do {
      const [primary] = await target.cluster.having("primary");
      const next = [...left].find((server) => server !== primary) ?? primary!;
      left.delete(next);
      await restartAvoided(target, "stop", next);
    } while (left.size > 0 && (await awaitRecovery(target)));
  },
  "stop-all": (target) => restartAll(target, "stop"),
  async "power-cut"({ clients, containers }) {
    for (let i = 0; i < 3; i++) await clients.write();
    await containers.start(containers.services, (await containers.cutPower()) + downUs.all);
  },
  recreate: (target) => restartAvoided(target, "recreate", target.primary),
  "replica-recreate": (target) => restartCutOff(target, "recreate"),
  "recreate-all": (target) => restartAll(target, "recreate"),
  "stays-down"({ clients, containers, primary }) {
    clients.avoid(primary);
    return containers.end("kill", [primary]);
  },
  // Both systems can lose their primary, so their tables lack this row.
  "replica-stays-down": undefined,
  "second-restart": (target) => restartAvoided(target, "stop", target.replica),
  async switchover(target) {
    await target.cluster.switchOver(target.primary, target.replica);
    if (!(await awaitTakeover(target))) throw new Error("no other server took over");
  },
  "falls-behind": (target) =>
    restartAvoided(target, "stop", target.replica, () => target.cluster.use((connection) => connection.recycleLog())),
};

/** Returns the disruptions that this system can get, in the order of the table. */
export function rowsOf(system: System): DisruptionName[] {
  const names = disruptionNames.filter((name) => realDisruptions[name] !== undefined);
  return names.filter((name) => name !== "switchover" || system.switchOver !== undefined);
}
