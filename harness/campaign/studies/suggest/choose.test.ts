import { expect, it } from "vitest";
import { type InvariantShape, invariantName } from "../../../check/invariants/shapes.ts";
import { best } from "./choose.ts";

const chosen = (max: number, ...shapes: InvariantShape[]) =>
  best(
    shapes.map((shape) => ({ shape, runs: 100, times: 100 })),
    100,
    max,
  ).map(({ shape }) => invariantName(shape));

it("leaves out what an invariant with more keys, or about a majority, implies", () => {
  const learned = { before: "learned", always: "accepted" };
  expect(
    chosen(
      20,
      { ...learned, per: "decree", by: "majority" },
      { ...learned, per: ["decree", "ballot"] },
      { ...learned, per: ["decree", "ballot"], by: "majority" },
    ),
  ).toEqual(["before learned always accepted per decree and ballot by majority"]);
});

it("leaves out what follows by way of a fact in between, unless it says more", () => {
  const steps: InvariantShape[] = [
    { before: "shipped", always: "paid", per: "order" },
    { before: "paid", always: "placed", per: "order" },
  ];
  expect(chosen(20, ...steps, { before: "shipped", always: "placed", per: "order" })).toHaveLength(2);
  expect(chosen(20, ...steps, { before: "shipped", always: "placed", per: "order", by: "majority" })).toHaveLength(3);
});

it("prefers an invariant about another fact to a second one about the same", () => {
  expect(
    chosen(
      2,
      { agree: "applied.term", per: "index" },
      { agree: "applied.request", per: "index" },
      { agree: "granted.owner", per: "token" },
    ),
  ).toEqual(["agree applied.term per index", "agree granted.owner per token"]);
});
