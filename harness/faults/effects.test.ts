import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import type { Cluster } from "../sim/index.ts";
import { faults } from "./index.ts";
import { aheadMs, forget, happens, heard, known, notes, orders, starts, world } from "./testing/talkers.ts";

beforeEach(forget);

test("without a fault every message arrives once and on time", () => {
  world(true).runUntil(200_000);
  expect(heard("n2", "n1", 0, 200)).toEqual(Array.from({ length: 19 }, (_, i) => i + 1));
});

describe("partition", () => {
  test("drops the messages that cross it, and no others", () => {
    expect(happens({ partition: "n1" })).toBe(20);
    expect(heard("n2", "n1", 105, 155)).toEqual([]);
    expect(heard("n1", "n2", 105, 155)).toEqual([]);
    expect(heard("n2", "n3", 105, 155)).toHaveLength(5);
    expect(heard("n2", "n1", 155, 200)).toEqual([16, 17, 18, 19]);
  });

  test("of the leader isolates the node that has stated that it leads", () => {
    expect(happens({ partition: "leader", direction: "out" })).toBe(10);
    expect(heard("n2", "n1", 105, 155)).toEqual([]);
    expect(heard("n1", "n2", 105, 155)).toHaveLength(5);
  });

  test("has no effect when no message is sent", () => {
    expect(happens({ partition: "n1" }, false)).toBe(0);
  });
});

describe("hold", () => {
  test("keeps messages, and delivers them in order afterwards", () => {
    expect(happens({ hold: "n1 -> n2" })).toBe(5);
    expect(heard("n2", "n1", 105, 154)).toEqual([]);
    expect(heard("n1", "n2", 105, 154)).toHaveLength(5);
    expect(heard("n2", "n1", 154, 155)).toEqual([11, 12, 13, 14, 15]);
  });

  test("has no effect when no message is sent", () => {
    expect(happens({ hold: "n1" }, false)).toBe(0);
  });
});

describe("loss", () => {
  test("loses its share for good", () => {
    const lost = happens({ loss: "n1", direction: "out", share: "50%" });
    expect(lost).toBeGreaterThan(0);
    expect(heard("n2", "n1", 0, 200).length + heard("n3", "n1", 0, 200).length).toBe(38 - lost);
  });

  test("has no effect when no message is sent, or when the share is 0", () => {
    expect(happens({ loss: "all" }, false)).toBe(0);
    expect(happens({ loss: "all", share: "0%" })).toBe(0);
  });
});

describe("slow-link", () => {
  test("makes messages late, and loses none", () => {
    expect(happens({ "slow-link": "n1 -> n2", extra: "20ms" })).toBe(5);
    // Said at 110, 120 ... 150 ms, heard 21 ms later.
    expect(heard("n2", "n1", 105, 131)).toEqual([11]);
    expect(heard("n3", "n1", 105, 131)).toEqual([11, 12, 13]);
    expect(heard("n2", "n1", 0, 200).toSorted((a, b) => a - b)).toEqual(Array.from({ length: 19 }, (_, i) => i + 1));
  });

  test("has no effect when no message is sent", () => {
    expect(happens({ "slow-link": "all" }, false)).toBe(0);
  });
});

describe("duplicate", () => {
  test("delivers twice", () => {
    expect(happens({ duplicate: "n1 -> n2", share: "100%" })).toBe(5);
    expect(heard("n2", "n1", 0, 200)).toHaveLength(19 + 5);
    expect(new Set(heard("n2", "n1", 0, 200)).size).toBe(19);
  });

  test("has no effect when no message is sent", () => {
    expect(happens({ duplicate: "all" }, false)).toBe(0);
  });
});

describe("bias", () => {
  test("loses nothing, and counts what is sent on its links", () => {
    expect(happens({ bias: "n1 -> n2" })).toBe(5);
    expect(heard("n2", "n1", 0, 200)).toEqual(Array.from({ length: 19 }, (_, i) => i + 1));
  });

  test("has no effect when no message is sent", () => {
    expect(happens({ bias: "all" }, false)).toBe(0);
  });
});

describe("disconnect, of connections opened at 101 ms", () => {
  test("breaks a connection, and both ends know that nothing gets through until it reconnects", () => {
    expect(happens({ disconnect: "n1 <-> n2" }, true, "stream")).toBe(1);
    expect(heard("n2", "n1", 105, 200)).toEqual([]);
    expect(heard("n3", "n1", 105, 200)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19]);
  });

  test.each([
    ["one", 1 + 4],
    ["none", 1 + 8],
  ])("noticed by %s, it drops what the other ends send until they time out", (heard, effects) => {
    // Said at 110, 120, 130 and 140 ms; the keep-alive notices at 146 ms.
    expect(happens({ disconnect: "n1 <-> n2", heard }, true, "stream")).toBe(effects);
  });

  test("of all breaks each connection once", () => {
    expect(happens({ disconnect: "all" }, true, "stream")).toBe(3);
    expect(notes.filter((note) => note.atUs > 105_000)).toEqual([]);
  });

  test("has no effect on datagrams, and is refused there", () => {
    expect(happens({ disconnect: "all" })).toBe(0);
    for (const word of ["disconnect", "half-open"]) {
      const fault = faults.find((one) => one.word === word)!;
      expect(fault.check({ [word]: "n1 <-> n2" }, { ...known, transport: "stream" })).toEqual([]);
      expect(fault.check({ [word]: "n1 <-> n2" }, { ...known, transport: "datagram" })).toEqual([
        {
          path: [word],
          code: "transport",
          message: `this protocol uses datagrams, which have no connections: ${word} does not apply; cut or hold links instead, with partition or hold`,
        },
      ]);
    }
    const duplicate = faults.find((one) => one.word === "duplicate")!;
    expect(duplicate.check({ duplicate: "n1 -> n2" }, { ...known, transport: "stream" }).map(({ message }) => message)).toEqual([
      "this protocol uses streams, on which every message arrives once: duplicate does not apply; remove it",
    ]);
  });

  test.each([
    ["n1 <-> n9", /no node "n9" in this cluster; expected one of/],
    ["n1 <-> n1", /no connection to itself/],
    ["n1 <-> c1", /c1 is a client/],
    ["c1", /c1 is a client/],
    [["n1 <-> n2", "n2 <-> n1"], /twice/],
    [["n1 <-> n2", "n3"], /"n3" is not a connection/],
    ["n1 -> n2", /is a link, and a connection has no direction; write it as n1 <-> n2/],
  ])("of %j is refused", (value, sentence) => {
    const fault = faults.find((one) => one.word === "disconnect")!;
    const problems = fault.check({ disconnect: value }, known);
    expect(problems).toHaveLength(1);
    expect(problems[0]!.message).toMatch(sentence);
  });
});

describe("half-open", () => {
  test("lets the target send in vain, while the other end knows", () => {
    expect(happens({ "half-open": "n1 <-> n2" }, true, "stream")).toBe(1 + 4);
    expect(happens({ "half-open": "leader" }, true, "stream")).toBe(2 * (1 + 4));
  });

  test("of a connection that is not open has no effect", () => {
    expect(happens({ "half-open": "n1 <-> n2" })).toBe(0);
  });
});

describe("power-cut", () => {
  test("takes a machine down, and loses what no sync has covered", () => {
    expect(happens({ "power-cut": "n1", between: "handlers" })).toBe(1);
    expect(starts.at(-1)).toEqual({ node: "n1", atUs: 155_000, stored: 10 });
  });
});

describe("kill", () => {
  test("tells a machine that its process dies, and that it starts again", () => {
    expect(happens({ kill: "n1", between: "handlers" })).toBe(1);
    expect(orders).toEqual(["n1 at 105: kill", "n1 at 155: start"]);
    expect(starts.filter((start) => start.node === "n1")).toHaveLength(1);
  });

  test("between effects cuts a handler short, and the disk keeps what was written before", () => {
    expect(happens({ kill: "n1", between: "persists" })).toBe(1);
    expect(orders).toEqual(["n1 at 110: kill", "n1 at 160: start"]);
  });
});

describe("gone", () => {
  test("takes a server away for good", () => {
    expect(happens({ gone: "n1", how: "down" })).toBe(1);
    expect(heard("n2", "n1", 110, 200)).toEqual([]);
  });
});

describe("crash", () => {
  test("takes a node down for its time; its disk is still there", () => {
    expect(happens({ crash: "n1" })).toBe(1);
    expect(starts.filter((start) => start.node === "n1")).toEqual([
      { node: "n1", atUs: 0, stored: undefined },
      { node: "n1", atUs: 155_000, stored: 10 },
    ]);
    expect(heard("n1", "n2", 105, 155)).toEqual([]);
  });

  test("with a wiped disk starts from nothing", () => {
    expect(happens({ crash: "leader", disk: "wipe" })).toBe(2);
    expect(starts.at(-1)).toEqual({ node: "n1", atUs: 155_000, stored: undefined });
  });

  test("between effects cuts a handler: what came before is done, what comes after is not", () => {
    // timer tell: write, sync, send, send, set timer. After the first send:
    expect(happens({ crash: "n1", cut: { handler: "timer tell", after: 3 } })).toBe(1);
    expect([...heard("n2", "n1", 110, 160), ...heard("n3", "n1", 110, 160)]).toEqual([11]);
    expect(starts.at(-1)).toEqual({ node: "n1", atUs: 160_000, stored: 11 });
  });

  test.each(["effects", "persists", "sends"])("between %s finds such a handler", (between) => {
    expect(happens({ crash: "n1", between })).toBe(1);
    expect(starts.filter((start) => start.node === "n1")).toHaveLength(2);
  });

  test("has no effect where no handler has effects", () => {
    expect(happens({ crash: "n1", between: "effects" }, false)).toBe(0);
  });

  test("of a node that is down has none, and does not bring it back early", () => {
    const cluster = world(true);
    const fault = faults.find((one) => one.word === "crash")!;
    const params = { nodes: ["n1"], disk: "keep" };
    cluster.at(100_000, () => void fault.begin(cluster, "first", params, 80_000));
    cluster.at(120_000, () => void fault.begin(cluster, "second", params, 10_000));
    cluster.runUntil(200_000);
    expect(Object.fromEntries(cluster.effectCounts)).toEqual({ first: 1 });
    expect(starts.at(-1)).toMatchObject({ node: "n1", atUs: 180_000 });
  });
});

describe("the end of a power-cut", () => {
  test("takes a machine down for its time; what it had synced is still there", () => {
    expect(happens({ "power-cut": "n1" })).toBe(1);
    expect(starts.at(-1)).toEqual({ node: "n1", atUs: 155_000, stored: 10 });
    expect(heard("n1", "n2", 105, 155)).toEqual([]);
  });
});

describe("gone, when the faults end", () => {
  const healing = (cluster: Cluster): void => cluster.at(150_000, () => cluster.heal());

  test("takes a server down, and the heal does not bring it back", () => {
    expect(happens({ gone: "n1", how: "down" }, true, "datagram", healing)).toBe(1);
    expect(starts.filter((start) => start.node === "n1")).toHaveLength(1);
    expect([heard("n2", "n1", 106, 200), heard("n1", "n2", 106, 200)]).toEqual([[], []]);
    expect(heard("n2", "n3", 106, 200)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19]);
  });

  test("cuts a server off that goes on by itself, and the heal does not connect it", () => {
    expect(happens({ gone: "n1", how: "cut-off" }, true, "datagram", healing)).toBeGreaterThan(10);
    expect([heard("n2", "n1", 106, 200), heard("n1", "n2", 106, 200)]).toEqual([[], []]);
    expect(heard("n2", "n3", 106, 200)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19]);
  });
});

describe("pause", () => {
  test("stops a node, which then hears everything at once", () => {
    expect(happens({ pause: "n1" })).toBeGreaterThan(0);
    expect(heard("n1", "n2", 105, 154)).toEqual([]);
    expect(heard("n1", "n2", 154, 155)).toEqual([11, 12, 13, 14, 15]);
    expect(heard("n2", "n1", 105, 155)).toEqual([]);
  });

  test("has no effect on a node that had nothing to do", () => {
    expect(happens({ pause: "n1" }, false)).toBe(0);
  });
});

describe("operate", () => {
  test("hands the protocol's only order to a node, once", () => {
    expect(happens({ operate: "n2" })).toBe(1);
    expect(orders).toEqual(["n2 at 105: hand-over"]);
  });

  test("reaches the node that has stated that it leads", () => {
    expect(happens({ operate: "leader", order: "hand-over" })).toBe(1);
    expect(orders).toEqual(["n1 at 105: hand-over"]);
  });

  test("reaches a paused node when it resumes, and never one that is down", () => {
    const cluster = world(true);
    const fault = faults.find((one) => one.word === "operate")!;
    for (const [i, node] of ["n1", "n2", "n3"].entries()) {
      cluster.at(100_000, () => void fault.begin(cluster, `o${i + 1}`, { nodes: [node], order: "hand-over" }));
    }
    cluster.at(90_000, () => cluster.pause("p", "n1"));
    cluster.at(95_000, () => void cluster.crash("c", "n2"));
    cluster.at(130_000, () => cluster.resume("p", "n1"));
    cluster.at(130_000, () => void cluster.restart("c", "n2"));
    cluster.runUntil(200_000);
    expect(orders).toEqual(["n3 at 100: hand-over", "n1 at 130: hand-over"]);
    expect([1, 2, 3].map((i) => cluster.effectCounts.get(`o${i}`) ?? 0)).toEqual([1, 0, 1]);
  });
});

describe("slow", () => {
  test("makes a node late, and only it", () => {
    expect(happens({ slow: "n1", extra: "4ms" })).toBeGreaterThan(0);
    expect(heard("n2", "n1", 105, 155).length).toBeLessThan(heard("n2", "n3", 105, 155).length);
  });

  test("has no effect on a node that had nothing to do", () => {
    expect(happens({ slow: "n1", extra: "4ms" }, false)).toBe(0);
  });
});

describe("clocks", () => {
  test("a jump stays", () => {
    expect(happens({ "clock-jump": "n2", by: "300ms" })).toBeGreaterThan(0);
    expect(aheadMs("n2", 99)).toBe(0);
    expect(aheadMs("n2", 140)).toBe(300);
    expect(aheadMs("n2", 200)).toBe(300);
  });

  test("an offset is taken back", () => {
    expect(happens({ "clock-offset": "n2", by: "-300ms" })).toBeGreaterThan(0);
    expect(aheadMs("n2", 140)).toBe(-300);
    expect(aheadMs("n2", 200)).toBe(0);
  });

  test("a drift makes timers come sooner", () => {
    expect(happens({ "clock-drift": "n1", by: "100%" })).toBeGreaterThan(0);
    expect(heard("n2", "n1", 105, 155)).toHaveLength(10);
    expect(heard("n2", "n3", 105, 155)).toHaveLength(5);
    expect(heard("n2", "n1", 165, 200).length).toBeLessThan(5);
  });

  test.each([{ "clock-jump": "all" }, { "clock-offset": "all" }, { "clock-drift": "all" }])(
    "%j has no effect when no clock is read",
    (item) => {
      expect(happens(item, false)).toBe(0);
    },
  );
});

test("every fault has its effect shown in one of these tests, except those that need a protocol's clients or an app", () => {
  const here = import.meta.dirname;
  const tests = readdirSync(here).filter((name) => name.endsWith("effects.test.ts"));
  const texts = tests.map((name) => readFileSync(join(here, name), "utf8")).join("\n");
  const isShown = (word: string): boolean => new RegExp(`\\{ "?${word}"?: `).test(texts);
  // hosts/simulated-databases/postgres/faults.slow.test.ts shows fail-over, dev/testing/fixtures/controls/kernel.yaml sync-error and terminate,
  // hosts/containers/compose/reboot.slow.test.ts reboot, planner/servers/containers.heavy.test.ts recreate, run/versions.heavy.test.ts upgrade and downgrade,
  // the tests of hosts/browser/ close, hide and offline, hosts/apps/devices/devices.heavy.test.ts late-start, run/membership.heavy.test.ts the changes of members, and
  // hosts/apps/stubs/stubs.heavy.test.ts bad-response,
  // maelstrom/goroutines.slow.test.ts and executables/delays/delays.slow.test.ts delay-thread.
  expect(faults.map(({ word }) => word).filter((word) => !isShown(word))).toEqual([
    "add-server",
    "bad-response",
    "close",
    "delay-thread",
    "downgrade",
    "fail-over",
    "hide",
    "late-start",
    "offline",
    "reboot",
    "recreate",
    "remove-others",
    "remove-server",
    "replace-server",
    "resubmit",
    "sync-error",
    "terminate",
    "upgrade",
  ]);
});

test.each<Record<string, unknown>>([
  { slow: "all", extra: "0s" },
  { "slow-sync": "all", extra: "0s" },
  { "slow-link": "all", extra: "0s" },
  { "slow-lane": "all", share: "100%", extra: "0s" },
  { "clock-drift": "all", by: "0%" },
  { "clock-drift": { n1: "0%", n2: "0%" } },
  { "clock-jump": "all", by: "0s" },
  { "clock-offset": "all", by: "0s" },
  { loss: "all", share: "0%" },
  { duplicate: "all", share: "0%" },
])("%j changes nothing, and counts as no effect", (item) => {
  expect(happens(item)).toBe(0);
});
