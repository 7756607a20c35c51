/** The role of a storage engine behind its driver. */

import type { CommandNode } from "seedquake/app";
import { port } from "./exchange.ts";

/** Preloads split-rename.c if the scenario plants that bug. */
export function plantedEnv(node: CommandNode): Record<string, string> {
  return node.env["BUG"] === "split-rename" ? { LD_PRELOAD: "./bin/split-rename.so" } : {};
}

export const driver = { executable: "./bin/driver", readable: ["./bin", "./release"], ports: { client: port }, env: plantedEnv };
