import { expect, it } from "vitest";
import type { Recording } from "../../check/checkers/recording.ts";
import { withAdvice } from "../../observations/observation.ts";
import { recordObservation, withObservations } from "./observed.ts";

it("advises to declare an exit only if its run has passed", () => {
  const { observations } = withObservations(() => {
    for (const times of [1, 2]) recordObservation("unplanned-exit", "db exited", { times, advice: "declare it" });
    return {} as Recording;
  });
  expect(withAdvice(observations![0]!, true)).toEqual({ code: "unplanned-exit", text: "db exited; declare it", times: 3 });
  expect(withAdvice(observations![0]!, false)).toEqual({ code: "unplanned-exit", text: "db exited", times: 3 });
});
