import { expect, it } from "vitest";
import { Story } from "../../testing/story.ts";
import { watchdogRuns } from "./watchdog.ts";

function holds(hold: number, meanwhile: (story: Story) => Story = (story) => story): string[] {
  const holding = new Story(watchdogRuns, {}).fact("c1", "acquired", { owner: "a" }).at(200);
  return meanwhile(holding)
    .at(hold)
    .receive("redis", "c1", { type: "released", owner: "a" })
    .answer("c1", { extend: true, lease: 600, hold }, {}).violations;
}

it("blames a client that outstays its lease without asking", () => {
  expect(holds(900)).toEqual([expect.stringContaining("never asked")]);
});

it("blames a watchdog that stops after its first request", () => {
  expect(holds(900, (story) => story.send("c1", "redis", { type: "extend-if-mine" }))).toEqual([
    expect.stringContaining("for 700 ms"),
  ]);
});

it("accepts a short holding, a request without an answer, and a pause", () => {
  expect(holds(500)).toEqual([]);
  expect(holds(750, (story) => story.send("c1", "redis", { type: "extend-if-mine" }))).toEqual([]);
  expect(holds(900, (story) => story.resume())).toEqual([]);
});
