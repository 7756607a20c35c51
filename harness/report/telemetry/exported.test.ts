import { expect, it } from "vitest";
import { exportedSpans } from "./exported.ts";

/** A field of wire type 2, in hexadecimal. */
const field = (number: number, ...parts: string[]): string =>
  Buffer.of(number * 8 + 2, parts.join("").length / 2).toString("hex") + parts.join("");
const spansIn = (hex: string) =>
  exportedSpans({ kind: "spans", atMs: 0, node: "a", isJson: false, body: Buffer.from(hex, "hex").toString("latin1") });

const attribute = field(9, field(1, "6e"), field(2, "1800"));
const request = field(1, field(2, field(2, field(2, "00ff"), "390100000000000010", attribute)));

it("gives hexadecimal IDs, exact times, and values that are zero", () => {
  const span = { spanId: "00ff", startTimeUnixNano: "1152921504606846977", attributes: [{ key: "n", value: { intValue: "0" } }] };
  expect(spansIn(request)).toEqual([{ scopeSpans: [{ spans: [span] }] }]);
});

it("gives no spans for an export that is cut short", () => expect(spansIn(request.slice(0, -4))).toEqual([]));
