import { expect, it } from "vitest";
import { compareReplicas } from "../../check/edits/compare.ts";
import type { Context, EditOperation, Request } from "../../protocol.ts";
import { boot, ms } from "../../sim/testing/world.ts";
import { recordedOperation } from "../../worlds/recording.ts";
import type { DriverContext } from "../run-driver.ts";
import { EditsDriver } from "./driver.ts";
import { itemOf } from "./items.ts";
import { schema } from "./settings.ts";

/** Three tabs show one list. n1 and n2 are of one profile. */
function open(settings = {}, mayEndEarly = false, finalEdits?: DriverContext["finalEdits"]) {
  const items = new Set<string>();
  const onRequest = (ctx: Context, request: Request) => {
    const op = request.op as EditOperation;
    if (op.f === "add") items.add(op.item);
    if (op.f === "remove") items.delete(op.item);
    ctx.reply(request, op.f === "read" ? [...items] : null);
  };
  const cluster = boot({ n1: { onRequest }, n2: { onRequest }, n3: { onRequest } }, { clients: 3, hasLocalRequests: true });
  cluster.lives!.profileOf = (node) => (node === "n3" ? "other" : "own");
  const history = () => cluster.operations.map(recordedOperation);
  const context = { clients: cluster.clients, settleUs: ms(60_000), timeoutUs: ms(500), servers: () => cluster.servers, history };
  const driver = new EditsDriver(schema.parse({ operations: 1, within: "1s", ...settings }), cluster, {
    ...context,
    mayEndEarly,
    finalEdits,
  });
  /** "5 n1 add x" */
  const play = (...plan: string[]) => {
    for (const [i, line] of plan.entries()) {
      const [at, replica, f, item] = line.split(" ") as [string, string, string, string];
      driver.offer({
        id: `o${i}`,
        client: replica === "n9" ? "c1" : replica.replace("n", "c"),
        atUs: ms(Number(at)),
        op: { f, replica, item },
      });
    }
    cluster.runUntil(ms(1_000));
    const edits = history().filter(({ input }) => input.f !== "read");
    return edits.map(
      ({ invokedAtUs, input }) => `${Math.round(invokedAtUs / 1_000)} ${input["replica"]} ${input.f} ${input["item"]}`,
    );
  };
  const end = () => {
    cluster.heal();
    const settled = driver.settle({ isExcused: false });
    const { edits } = driver.record();
    return { settled, comparison: edits!.comparison!, problem: compareReplicas(history(), edits!, edits!.comparison!)?.name };
  };
  return { items, cluster, play, end };
}

it("keeps the edits in different tabs of one profile apart", () => {
  const plan = ["5 n1 add a", "6 n1 add b", "7 n2 add c", "8 n3 add d"];
  expect(open().play(...plan)).toEqual(["5 n1 add a", "6 n1 add b", "8 n3 add d", "106 n2 add c"]);
  expect(open({ "tabs-apart": "0ms" }).play(...plan)).toEqual(plan);
});

it("removes the planned item, or else the latest that is shown, or else nothing", () => {
  const made = open().play("1 n1 remove a", "2 n1 add a", "3 n1 add b", "4 n1 add c", "5 n1 remove a", "6 n1 remove a");
  expect(made.filter((line) => line.includes("remove"))).toEqual(["5 n1 remove a", "6 n1 remove c"]);
});

it.each([
  [["1 n9 add a"], "names the replica n9"],
  [["1 n1 add a", "2 n1 add a"], "adds a a second time"],
])("refuses the plan %j", (plan, sentence) => {
  const { cluster, play } = open();
  play(...plan);
  expect(cluster.stop?.sentence).toContain(sentence);
});

it("compares the replicas again after reopening them, which shows what their storage lacks", () => {
  const { items, cluster, play, end } = open();
  cluster.lives!.reopen = () => items.clear();
  play("1 n1 add a");
  expect(end()).toMatchObject({ problem: "lost", comparison: { isAfterReopening: true } });
});

it.each([
  [true, ["finalFox", "finalOwl", "finalElk"]],
  [false, []],
])("makes one final edit on each replica, before the reopening: %s", (precedeReopening, expected) => {
  const { items, cluster, end } = open({}, false, { afterUs: 0, precedeReopening });
  let reopenedWith: string[] | undefined;
  cluster.lives!.reopen = () => {
    reopenedWith = [...items];
  };
  expect(end().problem).toBeUndefined();
  expect([reopenedWith, items.size]).toEqual([expected, 3]);
});

it("reads no tab that stays closed, but expects its edits in its profile", () => {
  const { items, cluster, play, end } = open();
  play("1 n1 add a");
  items.clear();
  cluster.lives!.staysClosed = (node) => node === "n1";
  const { problem, comparison } = end();
  expect([problem, Object.keys(comparison.reads)]).toEqual(["lost", ["n2", "n3"]]);
});

it("gives an agreement that ends within 10 s the rest of the settle time", () => {
  const { items, cluster, play, end } = open();
  play("1 n1 add a", "2 n1 remove a");
  cluster.at(ms(9_000), () => items.add("a"));
  expect(end()).toMatchObject({ problem: "revived", comparison: { atUs: ms(61_000) } });
});

it("may end a candidate of shrinking once a wrong state has not changed for 10 s", () => {
  const endSeconds = [false, true].map((isChanging) => {
    const { items, cluster, play, end } = open({}, true);
    play("1 n1 add a", "2 n1 add b");
    items.delete("a");
    if (isChanging) cluster.at(ms(12_000), () => items.delete("b"));
    return Math.floor(end().comparison.atUs / 1_000_000);
  });
  expect(endSeconds).toEqual([17, 33]);
});

it("accepts a replica that loads late, and reports one that never does", () => {
  const results = [ms(55_000), Number.POSITIVE_INFINITY].map((loadsAtUs) => {
    const { cluster, end } = open();
    cluster.takesRequests = (node) => node !== "n2" || cluster.nowUs >= loadsAtUs;
    return end();
  });
  expect(results).toMatchObject([
    { problem: undefined },
    { problem: "unresponsive", settled: { waitingClients: [{ server: "n2" }] }, comparison: { unavailable: ["n2"] } },
  ]);
});

it("has items of which none contains another", () => {
  const items = Array.from({ length: 5_000 }, (_, i) => itemOf(i + 1));
  const text = items.join(" ");
  expect(items.filter((item) => text.indexOf(item) !== text.lastIndexOf(item))).toEqual([]);
});
