/** The systems of the benchmark, by the name that selects them. */

import { etcd } from "./etcd.ts";
import { sentinel } from "./sentinel.ts";
import type { System } from "./system.ts";

export const systems: Readonly<Record<string, System>> = { sentinel, etcd };
