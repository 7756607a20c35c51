import type { X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import type { Recording } from "../../../check/checkers/recording.ts";
import { withHostLimit } from "../diagnostics/limits.ts";
import { explainDate } from "./dates.ts";

const chain = [
  { validFrom: "Jun  1 09:00:00 2030 GMT", validTo: "Jun  1 09:00:00 2040 GMT" },
  { validFrom: "Jan  1 00:00:00 2020 GMT", validTo: "Jan  1 00:00:00 2035 GMT" },
] as X509Certificate[];

function limitOf(now: string, outcome: string): string | undefined {
  return withHostLimit(() => {
    explainDate("the server's", chain, Date.parse(now));
    return { history: [{ outcome }] } as unknown as Recording;
  }).hostLimit;
}

it("leaves a run without a verdict if a certificate is refused on the simulated date and nothing succeeds", () => {
  expect(limitOf("2026-01-12", "fail")).toBe(
    `the server's certificate is not valid until 2030-06-01, and the simulated date is 2026-01-12; write "date: 2030-06-02" in the scenario`,
  );
  expect(limitOf("2036-01-01", "fail")).toMatch(/expired on 2035-01-01.*"date: 2030-06-02"/);
});

it("keeps the verdict if an operation succeeds, the certificates are valid, or the clocks differ only slightly", () => {
  expect(limitOf("2026-01-12", "ok")).toBeUndefined();
  expect(limitOf("2031-01-01", "fail")).toBeUndefined();
  expect(limitOf("2030-06-01T08:59:58Z", "fail")).toBeUndefined();
});
