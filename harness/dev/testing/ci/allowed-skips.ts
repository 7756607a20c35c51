/** The tests that CI may skip. Any other skipped test fails the run. */

const outsideData = "needs outside data, which is not in the repository";
const unbuilt = "the driver's native part is not on the npm registry, so only seedquake's replacement is run";

/** The reason for each test, by its name, its full name, or the name of its outermost `describe`. */
const reasons = new Map([
  ["outside data", outsideData],
  ["Elle's histories", outsideData],
  ["recorded histories", outsideData],
  ["is one whole sentence when permission is denied (not for root, who may do everything)", "root may write anywhere"],
  ["a newer Node.js", "the newest release has the major version that runs all other tests"],
  ...["stub", "stand-in library", "program that stops faults"].map(
    (file) =>
      [
        `the ${file} in the repository is what its source compiles to`,
        "only conda-forge's GCC 16.2 gives the same bytes",
      ] as const,
  ),
  ["agrees with the kernel's counter for a server whose children do most of the work", "the kernel may not permit that counter"],
  ["pinned digests of executables", "they hold for the C library, the compiler and the Redis of Debian 12, and Node.js 26"],
  ["a real Docker engine", "it needs root, and a system that permits new namespaces and cgroups"],
  ...["better-sqlite3", "sqlite3"].flatMap((driver) => [
    [`give the same values and errors as in ${driver}`, unbuilt] as const,
    [`copies, functions and the order of calls are as in ${driver}`, unbuilt] as const,
  ]),
]);

/** Why CI may skip the test with this full name, such as "a describe > a test"; undefined if it may not. */
export function reasonToSkip(fullName: string): string | undefined {
  const names = fullName.split(" > ");
  return reasons.get(fullName) ?? reasons.get(names[0]!) ?? reasons.get(names.at(-1)!);
}
