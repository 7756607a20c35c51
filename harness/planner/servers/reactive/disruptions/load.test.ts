import { expect, it } from "vitest";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import type { ClientFacts } from "../requests.ts";
import { Requests } from "../requests.ts";
import { Load } from "./load.ts";

/** Requests succeed at the next wait, and hang if they are sent from `outageUs` on. */
function createLoad(clients: string[], outageUs: number) {
  const due: Parameters<Stage["offer"]>[0][] = [];
  const hanging: string[] = [];
  const stage = {
    nowUs: 0,
    offer: (one: (typeof due)[number]) => (stage.nowUs < outageUs ? due.push(one) : hanging.push(`${one.op.f} at ${one.via}`)),
    wait(forUs: number): void {
      stage.nowUs += forUs;
      for (const { id, client } of due.splice(0)) requests.onReturn({ id, client: { id: client }, outcome: "ok" } as never);
    },
  };
  const facts: ClientFacts = {
    clients,
    usesTcp: true,
    isRead: ({ f }) => f === "read",
    markerWrite: () => ({ f: "mark" }),
    readsOfAll: () => [],
  };
  const operations = clients.flatMap((client) =>
    Array.from({ length: 100 }, (_, i) => ({ id: `${client}.${i}`, client, atUs: 0, op: { f: i % 2 ? "read" : "write" } })),
  );
  const requests: Requests = new Requests(stage as unknown as Stage, facts, operations);
  const load = new Load(stage as unknown as Stage, requests, { entries: ["a"], clients, timeoutUs: 2_000_000 });
  return { load, requests, hanging };
}

it.each([
  [["c1", "c2"], false],
  [["c1", "c2"], true],
  [["c1", "c2", "c3"], true],
])("keeps one of %j for a measured write when an outage begins (a replica gets a request: %s)", (clients, usesReplica) => {
  for (let outageUs = 100_000; outageUs <= 2_000_000; outageUs += 100_000) {
    const { load, requests, hanging } = createLoad(clients, outageUs);
    if (usesReplica) {
      load.writeUntil(() => false, outageUs);
      requests.send("b", "write");
    }
    load.writeUntil(() => false, outageUs + 100_000);
    expect(hanging, `from ${outageUs} µs`).toContain("write at a");
  }
});
