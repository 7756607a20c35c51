/** The observations of the checkers of a history. */

import type { CodeRows } from "../results.ts";

export const historyCodes = {} as const satisfies CodeRows;
