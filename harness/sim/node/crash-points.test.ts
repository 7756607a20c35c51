import * as fc from "fast-check";
import { expect, it } from "vitest";
import { effectKind } from "../contract/effects.ts";
import { effectsBefore, pointAfter } from "./crash-points.ts";

const { send, disk, fact, log } = effectKind;
const withoutLogs = (kinds: readonly number[]): number[] => kinds.filter((kind) => kind !== log);

it("applies the same actions and facts before a point, wherever a log line is added", () => {
  const effects = fc.array(fc.constantFrom(send, disk, fact, log), { maxLength: 5 });
  const property = fc.property(effects, effects, fc.nat(10), (applied, rest, at) => {
    const kinds = [...applied, ...rest, send];
    const edited = kinds.toSpliced(at, 0, log);
    const count = effectsBefore(edited, pointAfter(kinds, applied.length, [])!);
    expect(withoutLogs(edited.slice(0, count))).toEqual(withoutLogs(applied));
  });
  fc.assert(property, { seed: 1 });
});

it("has no point that would fall in an earlier call of the handler", () => {
  expect(pointAfter([fact, disk, send], 2, [[send]])).toEqual({ actions: 1 });
  expect(pointAfter([fact, disk, send], 2, [[send, send]])).toBeUndefined();
});
