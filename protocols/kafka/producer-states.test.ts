import { describe, expect, it } from "vitest";
import { ProducerStates } from "./producer-states.ts";

const stamp = (producerEpoch: number, sequence: number) => ({ producerId: "p", producerEpoch, sequence });

describe("the state of a producer", () => {
  const states = new ProducerStates();
  states.restore([0, 1, 2].map((sequence) => ({ offset: 4 + sequence, epoch: 1, value: 7, stamp: stamp(1, sequence) })));

  it.each([
    ["the next record", stamp(1, 3), { next: true }],
    ["a retry of the last one", stamp(1, 2), { offset: 6 }],
    ["an older one", stamp(1, 1), { error: "DUPLICATE_SEQUENCE_NUMBER" }],
    ["one after a gap", stamp(1, 4), { error: "OUT_OF_ORDER_SEQUENCE_NUMBER" }],
    ["one of an earlier epoch", stamp(0, 3), { error: "INVALID_PRODUCER_EPOCH" }],
    ["the first of a new epoch", stamp(2, 0), { next: true }],
    ["a later one of a new epoch", stamp(2, 1), { error: "OUT_OF_ORDER_SEQUENCE_NUMBER" }],
    ["the first of another producer", { ...stamp(0, 0), producerId: "q" }, { next: true }],
  ])("classifies %s", (_what, record, standing) => {
    expect(states.check(record)).toEqual(standing);
  });
});
