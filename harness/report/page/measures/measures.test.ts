import { expect, it } from "vitest";
import type { PageOperation } from "../../html/model.ts";
import { findOutages, outageThresholdUs } from "./measures.ts";

/** The outages of consecutive operations with these latencies in ms. */
function outagesOf(...latencies: number[]): number[] {
  let endUs = 0;
  const operations = latencies.map((latency): PageOperation => {
    endUs += latency * 1000;
    return { id: "", process: 0, text: "", outcome: "ok", fromUs: endUs - latency * 1000, toUs: endUs };
  });
  return findOutages(operations, endUs, outageThresholdUs(operations, endUs)).map(({ fromUs, toUs }) => (toUs - fromUs) / 1000);
}

it("calls only a wait far beyond the usual latency an outage", () => {
  expect(outagesOf(5, 5)).toEqual([]);
  expect(outagesOf(0.1, 0.1, 5)).toEqual([]);
  expect(outagesOf(800, 900, 1000)).toEqual([]);
  expect(outagesOf(5, 5, 900, 5)).toEqual([900]);
});
