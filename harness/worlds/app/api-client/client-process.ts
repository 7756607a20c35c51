/** What the client of the workload `api` needs of its process, which may be a hosted or a real one. */

import type { AppProcess } from "../app-process.ts";

export interface ClientProcess extends Pick<AppProcess, "globals"> {
  after(ms: number, run: () => void): unknown;
}
