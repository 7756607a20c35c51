import { expect, it } from "vitest";
import { Secrets } from "../../../text/secrets.ts";
import { Diagnosis } from "./diagnosis.ts";

it("keeps the names of pods, and expects no output of a Service", () => {
  const servers = ["service-warehouse", "warehouse-0"];
  const diagnosis = new Diagnosis(["service-warehouse"]);
  for (const id of servers) diagnosis.watch({ id, ctx: { servers, spares: [] } } as never);
  const recording = { history: [], stop: { check: "cannot-host", sentence: "warehouse-0 rejects warehouse" } };
  const lines = diagnosis.explain(recording as never, false, new Secrets([{ DB: "warehouse" }]).mask);
  expect(lines).toEqual(["warehouse-0 rejects $DB", "warehouse-0 printed nothing"]);
});
