import { expect, it } from "vitest";
import { settingKeysIn } from "./setting-places.ts";

it("finds the values of a chart that take a server's settings, and not those of its sidecars", () => {
  const values = "master: { extraFlags: [] }\nmetrics: { extraArgs: {} }\ncommonConfiguration: ''\nimage: redis\n";
  expect(settingKeysIn(values)).toEqual(["commonConfiguration", "master.extraFlags"]);
  expect(settingKeysIn(`\uFEFF${values.replaceAll("\n", "\r\n")}`)).toEqual(settingKeysIn(values));
});

it.each(["", "- config", "config: [", "null"])("finds none in %j", (text) => {
  expect(settingKeysIn(text)).toEqual([]);
});
