/** The function that every command file exports to add itself to the command line. */

import type { Command } from "commander";

/** Actions pass their exit status to `end`. */
export type Add = (cli: Command, end: (status: number) => void) => void;

/** The module that exports the built-in protocols. */
export const registry = new URL("../registry.js", import.meta.url).href;
