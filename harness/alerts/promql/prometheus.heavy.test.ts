/** The evaluator against Prometheus' own test files, and the reader of rule files against public collections. */

import { readdirSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { readRuleFile } from "./rule-file.ts";
import { expandTemplate } from "./template.ts";
import { hasOutside, outside, readOutside } from "./testing/outside.ts";
import { runEngineTests, runRuleTests } from "./testing/test-files.ts";

const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(`${outside}/${folder}`, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name}`);

describe.runIf(hasOutside)("outside data", () => {
  it("every evaluation of Prometheus' test files with float samples and stable syntax agrees", () => {
    const outcomes = filesIn("promqltest", ".test").flatMap((file) =>
      runEngineTests(readOutside(file)).map((outcome) => ({ file, ...outcome })),
    );
    const differing = outcomes.filter(({ result }) => result === "differs");
    expect(differing.map(({ file, line, query, detail }) => `${file}:${line} ${query}: ${detail?.slice(0, 250)}`)).toEqual([]);
    const count = (wanted: string): number => outcomes.filter(({ result }) => result === wanted).length;
    expect([count("agrees"), count("native histograms"), count("experimental")]).toEqual([989, 841, 365]);
  });

  it("the public rules load, and their templates expand", () => {
    const files = [...filesIn("awesome-prometheus-alerts", ".yml"), "etcd-mixin/alerts.yaml"];
    const read = files.map((file) => ({ file, ...readRuleFile(readOutside(file), file) }));
    expect(read.flatMap(({ file, problems }) => problems.map(({ line, message }) => `${file}:${line} ${message}`))).toEqual([]);
    const rules = read.flatMap(({ groups }) => groups.flatMap((group) => group.rules));
    expect(rules).toHaveLength(969);
    const data = { labels: { instance: "a:1" }, value: 2.5, externalLabels: {}, query: () => [] };
    const texts = rules.flatMap(({ annotations }) => Object.values(annotations)).map((text) => expandTemplate(text, data));
    expect(texts.filter((text) => /<error|\{\{/.test(text))).toEqual([]);
  });

  it("etcd's own test of its rules passes", () => {
    const { groups } = readRuleFile(readOutside("etcd-mixin/alerts.yaml"), "alerts.yaml");
    // It was written for Prometheus 2, which still sees a sample that is exactly five minutes old. One expectation depends on that.
    const results = runRuleTests(readOutside("etcd-mixin/test.yaml"), groups, 300_001);
    expect(results).toHaveLength(13);
    expect(results.map(({ found }) => found)).toEqual(results.map(({ expected }) => expected));
  });
});
