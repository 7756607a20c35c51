/** Axes, measures and rows: the arithmetic behind what is drawn. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PageOperation } from "../../html/model.ts";
import { trace } from "../../testing/sample.ts";
import { historyRows, orderPoints, partsOf } from "../history/rows.ts";
import { findOutages, quantile, slotsOf } from "../measures/measures.ts";
import { clockAxis, eventAxis, moveWindow, scrollIntoWindow, storyAxis, ticks, timeLabels, zoomWindow } from "./axis.ts";

const moments = fc
  .array(fc.record({ atUs: fc.integer({ min: 0, max: 10_000_000 }), loud: fc.constantFrom<0 | 1 | 2>(0, 1, 2) }), {
    minLength: 1,
  })
  .map((list) => list.sort((a, b) => a.atUs - b.atUs));

describe("an axis by events", () => {
  it("is monotonic and invertible", () => {
    fc.assert(
      fc.property(moments, (list) => {
        const axis = eventAxis(list);
        let last = Number.NEGATIVE_INFINITY;
        for (const { atUs } of list) {
          const place = axis.at(atUs);
          expect(place).toBeGreaterThanOrEqual(last);
          expect(place).toBeLessThanOrEqual(axis.total);
          expect(Math.abs(axis.us(place) - atUs)).toBeLessThan(1);
          last = place;
        }
      }),
    );
  });

  it("sizes a moment by its most prominent event", () => {
    const quiet = [0, 10].map((atUs) => ({ atUs, loud: 0 }) as const);
    expect(eventAxis([...quiet, { atUs: 10, loud: 2 }]).at(10)).toBe(eventAxis([quiet[0]!, { atUs: 10, loud: 2 }]).at(10));
  });

  it("gives prominent events more space than routine ones, and idle time little", () => {
    const axis = eventAxis([0, 1, 2, 3].map((i) => ({ atUs: i * 1_000_000, loud: i === 2 ? 2 : 0 })));
    const [a, b, c, d] = [0, 1, 2, 3].map((i) => axis.at(i * 1_000_000));
    expect(c! - b!).toBeGreaterThan(1.5 * (b! - a!));
    expect(d! - c!).toBe(b! - a!);
    expect(
      eventAxis([
        { atUs: 0, loud: 2 },
        { atUs: 60_000_000, loud: 2 },
      ]).at(60_000_000),
    ).toBeLessThan(60);
  });
});

describe("an axis for a story", () => {
  const heartbeats = Array.from({ length: 2_000 }, (_, i) => ({ atUs: i * 10_000, loud: 1 }) as const);

  it("shows its first and its last step together, with room around each, however much happened between them", () => {
    const axis = storyAxis(heartbeats, [1_000_000, 19_000_000]);
    expect(axis.at(19_000_000) - axis.at(1_000_000)).toBeLessThan(600);
    expect(axis.at(1_010_000) - axis.at(1_000_000)).toBeCloseTo(eventAxis(heartbeats).at(10_000) - eventAxis(heartbeats).at(0));
  });

  it("is the plain event axis if the story fits on the screen, or if there is no story", () => {
    for (const steps of [[1_000_000, 1_200_000], []]) {
      expect(storyAxis(heartbeats, steps).total).toBe(eventAxis(heartbeats).total);
    }
  });
});

describe("a window", () => {
  it("zooms around a place, moves, and never leaves the axis", () => {
    const half = zoomWindow({ from: 0, to: 100 }, 100, 50, 0.5);
    expect(half).toEqual({ from: 25, to: 75 });
    expect(zoomWindow(half, 100, 50, 10)).toEqual({ from: 0, to: 100 });
    expect(moveWindow(half, 100, 1000)).toEqual({ from: 50, to: 100 });
    expect(scrollIntoWindow({ from: 0, to: 20 }, 100, 60)).toEqual({ from: 50, to: 70 });
    expect(scrollIntoWindow({ from: 50, to: 70 }, 100, 60)).toEqual({ from: 50, to: 70 });
  });

  it("has ticks at round times, not too near to each other", () => {
    const found = ticks(clockAxis(0, 1_000_000), { from: 0, to: 1_000_000 }, 1000, 100);
    expect(found.map(({ us }) => us)).toEqual([0, 100, 200, 300, 400, 500, 600, 700, 800, 900, 1000].map((ms) => ms * 1000));
    expect(timeLabels([0, 500_000, 2_350_000])).toEqual(["0.00 s", "0.50 s", "2.35 s"]);
    expect(timeLabels([1_400_000, 1_405_000, 1_724_000])).toEqual(["1400 ms", "1405 ms", "1724 ms"]);
    expect(timeLabels([812_000, 812_345])).toEqual(["812.000 ms", "812.345 ms"]);
  });
});

const operation = (
  process: number,
  fromUs: number,
  toUs: number | null,
  outcome: PageOperation["outcome"] = "ok",
  part = "x",
): PageOperation => ({
  id: `${process}-${fromUs}`,
  process,
  client: `c${(process % 2) + 1}`,
  text: "",
  outcome,
  fromUs,
  toUs,
  part,
});

describe("measures", () => {
  it("fill even slots of a round length: answers, quantiles, messages, what was lost", () => {
    const slots = slotsOf(
      [operation(0, 0, 3_000), operation(1, 1_000, 2_000), operation(1, 5_000, 9_000, "info")],
      trace,
      300_000,
    );
    expect(slots).toHaveLength(30);
    expect(slots[0]).toMatchObject({ fromUs: 0, toUs: 10_000, ok: 2, ended: 3, p50: 1_000, p95: 3_000 });
    expect(slots[11]).toMatchObject({ fromUs: 110_000, messages: 2, lost: 1 });
    expect(quantile([1, 2, 3, 4], 0.5)).toBe(2);
  });

  it("find the periods in which operations were open and none was answered", () => {
    expect(findOutages([operation(0, 0, 10), operation(1, 20, 500), operation(0, 600, null)], 1_000, 100)).toEqual([
      { fromUs: 20, toUs: 500 },
      { fromUs: 600, toUs: 1_000 },
    ]);
  });
});

describe("the rows of a history", () => {
  const operations = [operation(1, 5, 6), operation(0, 0, null, "info"), operation(2, 7, 8), operation(0, 1, 2, "ok", "y")];

  it("keep a client in one row after a timeout", () => {
    const history = { operations: [operation(0, 0, 5, "info"), operation(2, 7, 8)], timed: true };
    expect(historyRows(history, undefined)).toEqual([{ name: "c1", operations: [0, 1] }]);
  });

  it("are its clients, with a further row for a process that overlaps the last", () => {
    const history = { operations, timed: true };
    expect(historyRows(history, undefined)).toEqual([
      { name: "c1", operations: [1, 3] },
      { name: "c1 (2)", operations: [2] },
      { name: "c2", operations: [0] },
    ]);
    expect(historyRows(history, "y")).toEqual([{ name: "c1", operations: [3] }]);
  });

  it("begin with the invalid part, and show the order of one part", () => {
    const order = [3, 0].map((place) => ({ operation: place, atUs: 0, state: "" }));
    const judged = { verdict: "invalid", reason: "", model: "", part: "y", core: [], order } as const;
    expect(partsOf({ operations, timed: true, judged })).toEqual(["y", "x"]);
    expect(orderPoints({ operations, timed: true, judged }, "x")).toEqual([{ operation: 0, atUs: 0, state: "", nth: 2 }]);
  });
});
