/** The search for a likely cause does work in proportion to the history, however large the core is. */

import { expect, it } from "vitest";
import { HistoryReader } from "../formats/index.ts";
import { judgeRecorded } from "../judge-recorded.ts";
import { models } from "../models/registry.ts";
import { invalidFile } from "../testing/long-files.ts";
import { findLikelyCause } from "./near-cause.ts";

it.each(Object.keys(models))("passes over a history of %s only a few times", (name) => {
  const size = 600;
  const reader = new HistoryReader({ format: "jsonl", model: name });
  reader.feed(invalidFile(name, size));
  const history = reader.end();
  const own = models[name]!;
  const result = judgeRecorded(history, own);
  expect(result.verdict).toBe("invalid");
  let looks = 0;
  const partition = (input: unknown): string => {
    looks++;
    return own.partition?.(input) ?? "";
  };
  findLikelyCause(
    {
      verdict: "invalid",
      reason: "",
      engine: "",
      steps: 0,
      operations: size,
      culprit: result.culprit!,
      core: history.operations,
    },
    history,
    { ...own, partition },
    name,
    String,
  );
  expect(looks).toBeLessThan(100 * size);
});
