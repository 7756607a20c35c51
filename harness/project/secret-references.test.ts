import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parse } from "yaml";
import { Secrets } from "../text/secrets.ts";
import { withReferences, withReferredValues } from "./secret-references.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-references-"));
afterAll(() => rmSync(folder, { recursive: true }));
const [scenario, found] = [join(folder, "s.yaml"), join(folder, "found.yaml")];
const { mask } = new Secrets([{ PASSWORD: 'plum "tree"', OTHER_PASSWORD: "pear-tree", PIN: "12345678" }]);

writeFileSync(
  scenario,
  JSON.stringify({
    env: { PASSWORD: "fig-tree", PIN: 12345678, MODE: "fast" },
    args: ["--token", "pear-tree"],
    cases: { a: {}, b: { env: { PASSWORD: 'plum "tree"' } } },
  }),
);
const env = 'env: { PASSWORD: "plum \\"tree\\"", PIN: 12345678, MODE: fast }';
const text = `# a comment\n${env}\nargs: [--token, pear-tree]\nold: { ${env} }\nseed: 12345678\n`;
const saved = withReferences(text, { file: scenario, case: "b" }, mask);

it("a counterexample takes its secrets from the case of its scenario", () => {
  expect(saved).not.toMatch(/tree|PIN: 1/);
  expect(saved).toContain("MODE: fast");
  const loaded = withReferredValues(saved, found);
  expect(parse(loaded)).toEqual(parse(text));
  expect(loaded.split("\n")).toHaveLength(text.split("\n").length);
});

it("the case is found by its value, since an explicit scenario has none", () => {
  expect(parse(withReferredValues(withReferences(text, { file: scenario }, mask), found))).toEqual(parse(text));
  expect(withReferences(text, { file: scenario }, mask)).not.toContain("tree");
});

it("a counterexample of a counterexample refers to the first scenario", () => {
  writeFileSync(found, saved);
  expect(withReferences(text, { file: found }, mask)).toBe(saved);
});

it("a value that is no longer there is an error", () => {
  expect(() => withReferredValues('\nenv: { KEY: "{{secret:./s.yaml}}" }', found)).toThrow(
    /found.yaml:2: env.KEY .* no such key/,
  );
  expect(() => withReferredValues('env: { PASSWORD: "{{secret:./s.yaml}}" }', found)).toThrow("several values");
  expect(() => withReferredValues('args: ["{{secret:./gone.yaml}}"]', found)).toThrow("there is no such file");
});
