/** The observations of compose files, Kubernetes manifests, images and test commands. */

import type { CodeRows } from "../results.ts";

export const platformCodes = {} as const satisfies CodeRows;
