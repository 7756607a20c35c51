import { expect, it } from "vitest";
import { crash, type Fields, operation, storyText } from "../../../testing/server-stories.ts";

const log = (node: string, message: string): Fields => ({ kind: "log", level: "info", node, message });
const earlier = [...operation("o1", "put"), log("kv2", "WARNING an election begins"), log("kv2", "INFO full resync from kv3")];
const own = [
  ...crash("f", { how: "kill" }),
  log("kv1", "INFO loaded the snapshot of yesterday"),
  log("kv2", "WARNING the link is down"),
  log("kv2", "INFO full resync from kv1"),
];
const records = [...earlier, ...own, ...operation("o2", "get")];
const [fromUs, toUs] = [10_000 * earlier.length, 10_000 * (records.length - 1)];
const writes = { lost: 79, acknowledged: 124 };
const advice = { failover: "Wait for a replica.", restart: "Keep a log." };
const fields = {
  violation: { family: "checker", check: "watches", atUs: toUs, sentence: "lost: c1 put 3.", data: { anomaly: "lost" } },
  writes,
  disruption: { row: { label: "primary is killed", writes }, damage: "loss", fromUs, toUs },
  roles: {
    initial: { kv2: { role: "primary", advice }, kv1: { role: "replica" } },
    changes: [
      { atUs: 0, node: "kv2", role: "primary" },
      { atUs: 0, node: "kv1", role: "replica" },
      { atUs: 40_000, node: "kv1", role: "primary" },
      { atUs: 40_001, node: "kv2", role: "replica" },
    ],
  },
};
const usual = ["INFO loaded the snapshot of yesterday", "INFO full resync from kv1"];
const storyWith = (more: Fields): string => storyText(records, usual, { ...fields, ...more }).replace(/\s+/g, " ");

it("tells of the disruption that lost the writes, and not of an earlier failover", () => {
  const story = storyWith({});
  expect(story).toContain("79 of 124 acknowledged writes were lost when the primary was killed. For example, c1 put 3.");
  expect(story).toMatch(/snapshot of yesterday.*link is down.*resync from kv1.*kv1 came back as the primary.*Keep a log/);
  for (const text of ["an election", "from kv3", "has become the primary", "Wait for a replica"]) {
    expect(story).not.toContain(text);
    expect(storyWith({ disruption: undefined })).toContain(text);
  }
});

it("also counts what the other disruptions have lost", () => {
  expect(storyWith({ writes: { lost: 90, acknowledged: 200 } })).toContain("of this seed, 90 of 200");
});

it("does not call the loss of a host a power cut, in the failed disruption or outside it", () => {
  const [begin, ...effects] = crash("h");
  const hostLoss = [{ ...begin, item: { "power-cut": "kv1", unsynced: "kept" } }, ...effects];
  const outside = storyText([...records, ...hostLoss, ...operation("o3", "get")], usual, {
    ...fields,
    violation: { ...fields.violation, atUs: 10_000_000 },
  });
  expect(outside.replace(/\s+/g, " ")).toContain("timeline.txt lists: 1 host loss");
  expect(storyText([...hostLoss, ...operation("o1", "get")])).toMatch(/kv1 +loses its host/);
});
