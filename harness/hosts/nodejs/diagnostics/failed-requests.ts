/** Finds out whether a request of the workload `api` failed because of the simulation: a stub invented a response, or a warning was raised. */

import type { Diagnostics } from "../../common/api-client/operate.ts";
import { lastInvented, otherCauseCount } from "./invented.ts";
import { lastNotice, notice } from "./notices.ts";

export const requestDiagnostics: Diagnostics = {
  warn: (problem) => notice("possible-cause", problem),
  watchRequest() {
    const [noticeBefore, inventedBefore, causesBefore] = [lastNotice(), lastInvented(), otherCauseCount()];
    return ({ status, hasThrown }) => {
      if (hasThrown && lastInvented() !== inventedBefore && otherCauseCount() === causesBefore) return lastInvented()!.sentence;
      return status < 400 || lastNotice() === noticeBefore ? undefined : lastNotice()!.sentence;
    };
  },
};
