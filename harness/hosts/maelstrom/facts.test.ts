import { expect, it } from "vitest";
import { factNamesIn } from "../nodejs/modules/node-use.ts";
import { readFact } from "./facts.ts";

it.each([
  ["seedquake-fact leader", { name: "leader", data: {} }],
  ['2027/01/03 12:00:00 seedquake-fact  leader {"term": 3}\r', { name: "leader", data: { term: 3 } }],
  ['seedquake-fact "log \\"full\\"" {}', { name: 'log "full"', data: {} }],
  ["no-seedquake-fact leader", undefined],
  ["seedquake-facts are lines", undefined],
  ["seedquake-fact", "has no name"],
  ['seedquake-fact {"term": 3}', "has no name"],
  ["seedquake-fact leader term=3", "has something other than a JSON object after its name"],
  ["seedquake-fact leader [3]", "has something other than a JSON object after its name"],
])("reads the line %s", (line, fact) => {
  expect(readFact(line)).toEqual(fact);
});

it("finds the names of facts that can be targets", () => {
  expect(factNamesIn(`ctx.fact("leader", {}); this.ctx.fact( 'done' ); ctx.fact(name); ctx.fact("two words")`)).toEqual([
    "leader",
    "done",
  ]);
});
