/** The search through orders, against trying all permutations of all subsets. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Event, orderingsOfEvents } from "./orderings.ts";

type Named = Event & { readonly name: number };

function permutations(events: readonly Named[]): Named[][] {
  return [
    [],
    ...events.flatMap((first) => permutations(events.filter((other) => other !== first)).map((rest) => [first, ...rest])),
  ];
}

const text = (order: readonly Named[]): string => order.map(({ name }) => name).join("");

it("lists each order that real time allows once, and none that begins as a dead one", () => {
  const event = fc.record({ fromUs: fc.nat(6), forUs: fc.constantFrom(0, 2, 9), isOptional: fc.boolean() });
  const property = fc.property(fc.array(event, { maxLength: 5 }), fc.constantFrom("-", "0", "10", "21"), (drawn, ruledOut) => {
    const events = drawn.map(({ forUs, ...one }, name) => ({
      ...one,
      name,
      untilUs: one.fromUs + forUs,
      guessUs: one.fromUs + forUs,
    }));
    const allowed = permutations(events).filter(
      (order) =>
        events.every((one) => one.isOptional || order.includes(one)) &&
        order.every((one, i) => order.slice(i).every((later) => later.untilUs >= one.fromUs)) &&
        !text(order).startsWith(ruledOut),
    );
    expect([...orderingsOfEvents(events, (begin) => text(begin).startsWith(ruledOut))].map(text).sort()).toEqual(
      allowed.map(text).sort(),
    );
  });
  fc.assert(property, { seed: 1, numRuns: 80 });
});
