import fc from "fast-check";
import { expect, it } from "vitest";
import { type Fact, Log } from "./logs-of-facts.ts";

function byScanning(log: Log, upTo: number): string | undefined {
  for (let index = Math.min(upTo, log.lastIndex); index >= log.first; index--) {
    const request = log.at(index)?.request;
    if (request?.startsWith("members ")) return request;
  }
  return undefined;
}

it("finds the same latest configuration as a scan of the log", () => {
  const step = fc.tuple(fc.constantFrom("append", "append", "truncate", "install", "replace", "copy"), fc.nat(6), fc.boolean());
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: "max" }), (steps) => {
      let log = new Log();
      for (const [term, [action, index, flag]] of steps.entries()) {
        const entry: Fact = { index: index + 1, term, request: flag ? `members n${term}` : "c1-1" };
        if (action === "append") log.append(entry);
        else if (action === "truncate") log.truncate(index);
        else if (action === "install") log.install({ index, term, length: flag ? log.lastIndex : index });
        else if (action === "replace") log.replace({ snapshot: { index, term }, entries: [entry] });
        else log = log.copy();
        const limits = [0, 2, 4, 6, Number.POSITIVE_INFINITY];
        expect(limits.map((upTo) => log.latestMembers(upTo))).toEqual(limits.map((upTo) => byScanning(log, upTo)));
      }
    }),
    { seed: 1 },
  );
});
