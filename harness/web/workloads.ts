/** All included workloads, sorted by name: those of the core, and `api`. */

import { workloads as core } from "../workloads/index.ts";
import type { Workload } from "../workloads/workload.ts";
import { api } from "./api/workload.ts";

export const workloads: readonly Workload[] = [...core, api].sort((a, b) => (a.name < b.name ? -1 : 1));
