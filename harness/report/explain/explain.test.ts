/** Every code is used and has its explanation; sentences of earlier versions are still recognised when they are pasted. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { codes } from "../../codes.ts";
import { codesOf, explanations } from "./index.ts";
import sentences from "./testing/sentences.json" with { type: "json" };

const root = join(import.meta.dirname, "..", "..");
const shipped = readdirSync(root, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && /\.ts$/.test(entry.name))
  .map((entry) => join(entry.parentPath, entry.name))
  .filter((file) => !/\.test\.ts$|\/testing\/|\/report\/explain\/|\/harness\/codes\.ts$/.test(file.replaceAll("\\", "/")));

describe("every code", () => {
  it("has one explanation, in the order of the list", () => {
    expect(explanations.map(({ code }) => code)).toEqual(codes);
  });

  it("is attached to something that the sources report", () => {
    const text = shipped.map((file) => readFileSync(file, "utf8")).join("\n");
    const unused = codes.filter((code) => !text.includes(`"${code}"`));
    expect(unused).toEqual([]);
  });

  it("has an example that is recognised when pasted", () => {
    expect(explanations.filter(({ code, example }) => !codesOf(example).includes(code)).map(({ code }) => code)).toEqual([]);
  });
});

it("recognises the sentences of earlier versions", () => {
  const wrong = Object.entries(sentences).flatMap(([code, all]) =>
    all.filter((sentence) => codesOf(sentence).join() !== code).map((sentence) => `${code}: ${sentence}`),
  );
  expect(wrong).toEqual([]);
});

it("explains any other expectation of a scenario's key as a wrong value", () => {
  expect(codesOf("mine.yaml:1:9: format: expected 1, found the number 2.")).toEqual(["wrong-value"]);
  expect(codesOf("expected rain, found snow")).toEqual([]);
});
