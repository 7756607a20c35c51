/** What the simulator guarantees to a protocol on streams, under every combination of faults. */

import { expect, it } from "vitest";
import type { Protocol } from "../../../protocol.ts";
import { tiny } from "../../../run/testing/tiny.ts";
import { assertForAll, faultLists, ofConnections, ofLinks, ofNodes, target, wordsMissingFrom } from "./fault-lists.ts";
import { assertIdleWhileStopped, assertSyncsSurvive } from "./traces.ts";

/** Numbers the messages of each connection, counts on disk, and responds once it has heard from every peer. */
const create: Protocol["create"] = (ctx) => {
  const links = new Map<string, { sent: number; got: number }>();
  let waiting: { request: Parameters<typeof ctx.reply>[0]; unheard: Set<string> }[] = [];
  let count = 0;
  let elapsed = 0;
  const send = (peer: string) => ctx.send(peer, { type: "tick", number: links.has(peer) ? ++links.get(peer)!.sent : -1 });
  return {
    onStart() {
      count = ctx.disk.read<number>("count") ?? 0;
      ctx.log(`recovered ${count}`);
      ctx.setTimer("tick", 0);
    },
    onConnect(peer) {
      if (links.has(peer)) throw new Error("a second onConnect");
      links.set(peer, { sent: 0, got: 0 });
      send(peer);
    },
    onDisconnect(peer) {
      if (!links.delete(peer)) throw new Error("onDisconnect without a connection");
    },
    onTimer() {
      if (ctx.elapsed() < elapsed) throw new Error("the monotonic clock has gone back");
      elapsed = ctx.elapsed();
      ctx.peers.forEach(send);
      ctx.disk.write("count", ++count);
      if (count % 2 === 1) {
        ctx.disk.sync();
        ctx.log(`synced ${count}`);
      }
      ctx.setTimer("tick", 80);
    },
    onMessage(from, message) {
      const link = links.get(from);
      if (link === undefined) throw new Error("a message without a connection");
      if (Object(message).number !== ++link.got) throw new Error(`message ${Object(message).number} in place of ${link.got}`);
      for (const { request, unheard } of waiting) if (unheard.delete(from) && unheard.size === 0) ctx.reply(request, null);
      waiting = waiting.filter(({ unheard }) => unheard.size > 0);
    },
    onRequest: (request) => void waiting.push({ request, unheard: new Set(ctx.peers) }),
  };
};

const templates = [
  ...ofLinks,
  ...ofNodes,
  ...ofConnections,
  { disconnect: target, heard: "none" },
  { "half-open": target },
  { crash: target },
  { crash: target, between: "sends" },
  { crash: target, between: "persists" },
  { "crash-loop": target },
  { "rolling-restart": "all" },
  { "full-disk": target },
  { "read-error": target },
  { "slow-sync": target },
  { "torn-write": target },
];

it("leaves out only the faults that are meant to break a guarantee, or that do not apply to streams", () => {
  const destroyData = ["bit-rot", "lost-sync", "old-disk", "gone", "corrupt", "equivocate", "replay"];
  const needMore = ["add-server", "remove-others", "remove-server", "replace-server", "operate", "upgrade", "downgrade"];
  const ofOthers = [
    "bad-response",
    "close",
    "delay-thread",
    "delay-thread",
    "fail-over",
    "hide",
    "kill",
    "late-start",
    "offline",
    "power-cut",
    "reboot",
    "recreate",
    "sync-error",
    "terminate",
  ];
  const ofDatagrams = ["duplicate", "jam", "reorder", "resubmit"];
  const known = [...destroyData, ...needMore, ...ofOthers, ...ofDatagrams];
  const isOfStreams = (word: string) => tiny({}, "").catalogue.faults.some((fault) => fault.word === word);
  expect(wordsMissingFrom(templates).filter((word) => isOfStreams(word) && !known.includes(word))).toEqual([]);
});

it("messages arrive once and in order, a synced write survives, and a stopped node does nothing", async () => {
  const { catalogue } = tiny({ transport: "stream", create }, "");
  const keys = { protocol: "tiny", nodes: 3, clients: 1, workload: { ping: { operations: 2, within: "2s" } } };
  const lists = faultLists(templates, ["n1", "n2", "n3"], ["send", "timer", "write", "sync", "effect"]);
  await assertForAll(catalogue, "tiny.yaml", keys, lists, 200, ({ trace }) => {
    assertIdleWhileStopped(trace, ["send", "deliver", "timer", "write", "log", "connect", "disconnect"]);
    assertSyncsSurvive(trace);
  });
});
