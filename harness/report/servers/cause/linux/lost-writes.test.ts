import { describe, expect, it } from "vitest";
import type { Suite } from "../../../../campaign/campaign.ts";
import { storyFile } from "../../../failure/story.ts";
import { runPage } from "../../../html/run-page.ts";
import { reportedRun } from "../../../reported-run.ts";
import { failureLines } from "../../../reporters/console.ts";
import { junit } from "../../../reporters/junit.ts";
import { markdown } from "../../../reporters/markdown.ts";
import * as sample from "../../../testing/sample.ts";
import { crash, type Fields, operation, runOf, storyText } from "../../../testing/server-stories.ts";
import { settingAdvice } from "./lost-writes.ts";

it.each([
  [[16, 27], undefined, "In this run, 16 of 27 acknowledged writes were lost."],
  [[16, 27], [16, 27], "In this run, 16 of 27 acknowledged writes were lost."],
  [
    [1, 1],
    [16, 27],
    "In this run, 1 of 1 acknowledged write was lost. Before shrinking, 16 of 27 acknowledged writes were lost.",
  ],
  [undefined, [2, 9], "Before shrinking, 2 of 9 acknowledged writes were lost."],
  [[0, 27], [0, 40], undefined],
])("counts the lost writes %j, and %j before shrinking", (own, found, expected) => {
  const [writes, writesAsFound] = [own, found].map((pair) => pair && { lost: pair[0], acknowledged: pair[1] });
  const headline = storyText(operation("o1", "put"), [], { writes, writesAsFound }).split("\n\n")[0]!.replace(/\s+/g, " ");
  expect(headline.split("80 keys. ")[1]).toBe(expected);
});

const advice = { failover: "Wait for a replica", restart: "Keep a log.", "power-cut": "Sync the log" };
const initial = { kv1: { role: "primary", advice }, kv2: { role: "replica", follows: "kv1" }, watcher: { role: "none" } };

describe("advice about a setting", () => {
  const stop = (node: string, how: string, atUs = 200): Fields[] => crash("f", { node, how, atUs });
  /** Each change is "µs node role". The lost write begins at 100 µs. */
  function adviceAfter(records: readonly Fields[], changes: readonly string[], fields: Fields = {}): string | undefined {
    const parsed = ["0 kv1 primary", "0 kv2 replica", ...changes].map((change) => {
      const [atUs, node, role] = change.split(" ");
      return { atUs: Number(atUs), node, role: role === "-" ? undefined : role };
    });
    const run = runOf([...records, {}], [], {
      violation: { family: "checker", atUs: 1_000 },
      roles: { initial, changes: parsed },
      writes: { lost: 1, acknowledged: 2 },
      ...fields,
    });
    return settingAdvice(run, 100);
  }
  const returns = ["210 kv1 -", "300 kv1 primary"];
  const replaced = ["210 kv1 -", "300 kv2 primary", "400 kv1 replica"];

  it.each([
    ["a primary that is killed and returns", stop("kv1", "kill"), returns, "Keep a log."],
    ["a primary that is stopped and returns", stop("kv1", "terminate"), returns, "Keep a log."],
    ["a primary that loses power and returns", stop("kv1", "power-cut"), returns, "Sync the log."],
    ["a primary that loses power and is replaced", stop("kv1", "power-cut"), replaced, "Wait for a replica."],
    ["a primary that steps down after an earlier failover", [], ["50 kv2 primary", "400 kv1 replica"], "Wait for a replica."],
    [
      "a power cut of all servers, regardless of the next primary",
      [...stop("kv1", "power-cut"), ...stop("kv2", "power-cut")],
      replaced,
      "Sync the log.",
    ],
    ["a replica that restarts", stop("kv2", "kill"), ["210 kv2 -", "300 kv2 replica"], undefined],
    ["a replica that returns as a second primary", stop("kv2", "kill"), ["210 kv2 -", "300 kv2 primary"], undefined],
    ["a kill before the write", stop("kv1", "kill", 50), ["60 kv1 -", "70 kv1 primary"], undefined],
    ["a failover before the write", [], ["50 kv2 primary", "60 kv1 replica"], undefined],
    ["a server without a copy that restarts", stop("watcher", "kill"), [], undefined],
  ])("fits %s", (_, records, changes, expected) => {
    expect(adviceAfter(records, changes)).toBe(expected);
  });

  it("is given if a replica cannot follow a primary that has lost writes", () => {
    const violation = { family: "invariant", code: "cannot-start", data: { responds: true }, atUs: 1_000 };
    expect(adviceAfter(stop("kv1", "power-cut", 50), returns, { violation })).toBe("Sync the log.");
  });

  it.each([
    ["no write was lost", { writes: { lost: 0, acknowledged: 2 } }],
    ["the violation is a stall", { violation: { family: "liveness", atUs: 1_000 } }],
    ["the servers were not asked", { roles: undefined }],
  ])("is absent if %s", (_, fields) => {
    expect(adviceAfter(stop("kv1", "kill"), returns, fields)).toBeUndefined();
  });
});

it("has the count and the advice in every form of a report", () => {
  const changes = [
    { atUs: 0, node: "kv1", role: "primary" },
    { atUs: 0, node: "kv2", role: "replica" },
    { atUs: sample.violation.atUs - 2, node: "kv2", role: "primary" },
    { atUs: sample.violation.atUs - 1, node: "kv1", role: "replica" },
  ];
  const fields: Fields = { story: "servers", roles: { initial, changes }, writes: { lost: 16, acknowledged: 27 } };
  const failure = { ...sample.failure, run: { ...sample.failure.run, ...fields } };
  const campaign = { ...sample.violated, failures: [failure] };
  const suite: Suite = { ...sample.suite, campaigns: [campaign] };
  const reported = { ...reportedRun(failure.scenario, failure.run), failure };
  const forms = {
    console: failureLines(campaign, failure, reported, sample.setting).join("\n"),
    story: storyFile.render(reported, sample.setting)!,
    page: JSON.stringify(runPage(reported, sample.setting).cause),
    markdown: markdown(suite, sample.setting),
    junit: junit(suite, sample.setting),
  };
  for (const [form, text] of Object.entries(forms))
    expect(text.replace(/\s+/g, " "), form).toMatch(/16 of 27 acknowledged writes were lost.*Wait for a replica\./);
});
