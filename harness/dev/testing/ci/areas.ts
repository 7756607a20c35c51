/** Divides the test files among the areas of `.ci/run --area`, by their paths. */

export const areas = ["protocols", "servers", "web"] as const;
export type Area = (typeof areas)[number];

/** Returns the one area of a test file, whose path is relative to the repository. */
export function areaOf(file: string): Area {
  if (/\/web\/|^harness\/cli\/(?:race|record)\//.test(file)) return "web";
  if (/\/servers\/|^harness\/(?:hosts|cli\/replay\/inspect)\//.test(file)) return "servers";
  return "protocols";
}
