import { expect, test } from "vitest";
import { pendingMigration } from "./pending.ts";

type Files = Record<string, string>;
const sourceOf = (files: Files) => ({
  scripts: Object.entries(files).map(([file, sql]) => sql.split(";").map((text) => ({ text, file, line: 1 }))),
});

test.each<[string, Files, Files, string | RegExp]>([
  ["a new file, also between older ones", { "1.sql": "a", "3.sql": "c" }, { "1.sql": "a", "2.sql": "b", "3.sql": "c" }, /^b$/],
  ["nothing of a renamed file", { "1.sql": "a" }, { "001.sql": "a" }, /^$/],
  ["a file that repeats an earlier one", { "1/migration.sql": "a" }, { "1/migration.sql": "a", "2/migration.sql": "a" }, /^a$/],
  ["appended statements", { "schema.sql": "a" }, { "schema.sql": "a;b" }, /^b$/],
  ["a changed repeatable migration", { "R__view.sql": "a" }, { "R__view.sql": "b" }, /^b$/],
  ["no edited seed", { "seed.sql": "a" }, { "2.sql": "b", "seed.sql": "c" }, /^b$/],
  ["no schema that was edited in place", { "schema.sql": "a" }, { "schema.sql": "b" }, "there is no new migration"],
  ["nothing if the old version is ahead", { "1.sql": "a", "2.sql": "b" }, { "1.sql": "a" }, "has the migration 2.sql"],
])("an upgrade applies %s", (_name, old, current, expected) => {
  const pending = pendingMigration(sourceOf(old), sourceOf(current));
  expect(
    typeof pending === "string"
      ? pending
      : pending.scripts
          .flat()
          .map(({ text }) => text)
          .join(),
  ).toMatch(expected);
});
