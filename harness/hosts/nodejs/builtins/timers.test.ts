/** Standard timers that run a millisecond early, in a Node.js role and in a protocol. */

import { describe, expect, it } from "vitest";
import { alone } from "../../../sim/testing/async-world.ts";
import { host } from "../testing/hosted.ts";

/** Sets three timers in each of 900 milliseconds. Returns them in the order in which they have run. */
function setMany({ setTimeout, setInterval, Date: { now } }) {
  const ran = [];
  let count = 0;
  const ticking = setInterval(() => {
    if (count >= 2_700) return void ticking.close();
    const setAt = now();
    for (const ms of [6, 5, 5]) {
      const id = count++;
      setTimeout(() => ran.push({ id, ms, early: setAt + ms - now() }), ms);
    }
  }, 1);
  return ran;
}

describe.each([
  ["a role", (program) => host({ app: (around) => program(around) }, 950)],
  ["a protocol", (program) => alone(() => program(globalThis))],
])("in %s", (_, run) => {
  it("a few timers run a millisecond early, and none overtakes another", async () => {
    let ran: ReturnType<typeof setMany>;
    await run((around) => {
      ran ??= setMany(around);
    });
    expect(ran).toHaveLength(2_700);
    expect(new Set(ran.map(({ early }) => early))).toEqual(new Set([0, 1]));
    expect(ran.filter(({ early }) => early === 1).length).toBeLessThan(100);
    const ids = ran.map(({ id }) => id);
    for (const delay of [5, 6]) {
      const same = ran.filter(({ ms }) => ms === delay).map(({ id }) => id);
      expect(same).toEqual(same.toSorted((a, b) => a - b));
    }
    for (let id = 0; id < 2_700; id += 3) expect(ids.indexOf(id)).toBeGreaterThan(ids.indexOf(id + 2));
  });
});
