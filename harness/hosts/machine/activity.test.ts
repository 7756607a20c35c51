import { expect, it } from "vitest";
import type { Recording } from "../../check/checkers/recording.ts";
import { withAdvice } from "../../sim/model/remarks.ts";
import { remark, withRemarks } from "./activity.ts";

it("advises to declare an exit only if its run has passed", () => {
  const { remarks } = withRemarks(() => {
    for (const times of [1, 2]) remark("exit", "db exited", times, { advice: "declare it" });
    return {} as Recording;
  });
  expect(withAdvice(remarks![0]!, true)).toEqual({ kind: "exit", text: "db exited; declare it", times: 3 });
  expect(withAdvice(remarks![0]!, false)).toEqual({ kind: "exit", text: "db exited", times: 3 });
});
