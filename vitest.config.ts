/** The groups of tests, one project each. `npm test` runs the fast ones, `npm run test:all` all of them. `.ci/run` must name each. */

import { availableParallelism } from "node:os";
import { globSync } from "tinyglobby";
import { defineConfig } from "vitest/config";
import { areaOf, areas } from "./harness/dev/testing/ci/areas.ts";
import { constantImports } from "./harness/dev/testing/ci/constant-imports.ts";
import { partOf, readParts } from "./harness/dev/testing/ci/parts.ts";

const named = (ending: string): string[] => ["harness", "protocols", "scenarios"].map((folder) => `${folder}/**/*${ending}`);

/** Slow tests of real processes. They wait much of the time and depend on timeouts, so CI runs them beside the others, at a higher priority. */
const realTime = [
  "harness/hosts/live/**/*.slow.test.ts",
  "harness/hosts/maelstrom/**/*.slow.test.ts",
  "harness/web/test-suites/**/*.slow.test.ts",
  "harness/campaign/queue/**/*.slow.test.ts",
  "harness/campaign/servers/queue-*.slow.test.ts",
  "harness/alerts/**/*.slow.test.ts",
  "harness/cli/init/web/live-*.slow.test.ts",
  "harness/cli/record/**/*.slow.test.ts",
  "harness/cli/replay/**/*.slow.test.ts",
  "harness/hosts/simulated-databases/*/real.slow.test.ts",
];

const groups = [
  // Needs nothing but Node, and no test takes many seconds.
  {
    name: "fast",
    include: named(".test.ts"),
    exclude: ["**/node_modules/**", ...named(".slow.test.ts"), ...named(".mocked.test.ts"), ...named(".heavy.test.ts")],
  },
  // vi.mock does not replace a module that an earlier file has loaded, and its mocks would reach later files.
  { name: "fast-mocked", include: named(".mocked.test.ts"), isolate: true },
  // These need only Node too, but take too long for `npm test`.
  { name: "heavy", include: named(".heavy.test.ts"), exclude: ["**/node_modules/**", ...named(".mocked.heavy.test.ts")] },
  { name: "heavy-mocked", include: named(".mocked.heavy.test.ts"), isolate: true },
  // Takes many seconds, or needs a program such as a database server.
  { name: "slow", include: named(".slow.test.ts"), exclude: ["**/node_modules/**", ...realTime] },
  { name: "slow-live", include: realTime },
  { name: "browser", include: ["harness/dev/testing/browser/*.browser.ts"], globalSetup: "harness/dev/testing/browser/setup.ts" },
  // These two install from npm.
  { name: "package", include: ["harness/dev/testing/installed.ts"] },
  {
    name: "apps",
    include: [
      "harness/dev/testing/npm-apps.ts",
      "harness/dev/testing/npm-telemetry.ts",
      "harness/dev/testing/npm-databases.ts",
      "harness/dev/testing/npm-learn.ts",
    ],
  },
];

type Group = (typeof groups)[number];

/** If the environment variable has one of the names, the group keeps only the files to which `nameOf` gives that name. */
function select(group: Group, variable: string, names: readonly string[], nameOf: (file: string) => string): Group {
  const name = process.env[variable];
  if (!name) return group;
  if (!names.includes(name)) throw new Error(`${variable}: expected one of ${names.join(", ")}, found ${name}`);
  const files = globSync(group.include, { cwd: import.meta.dirname, ignore: ["**/node_modules/**"] });
  return { ...group, include: files.filter((file) => nameOf(file) === name) };
}

// `.ci/run --area <area>` and `.ci/run --full <part>` set these variables.
const parts = readParts(import.meta.dirname);
const partNames = parts.map(({ name }) => name);
const selectedGroups = groups
  .map((group) => select(group, "SEEDQUAKE_AREA", areas, areaOf))
  .map((group) => select(group, "SEEDQUAKE_PART", partNames, (file) => partOf(file, parts)));

// The package's scripts set this variable through an option, because cmd and sh have no common syntax for it.
if (process.argv.join(" ").includes(" --mode update")) process.env["SEEDQUAKE_UPDATE"] = "1";

const plugins = [constantImports(import.meta.dirname)];

export default defineConfig({
  test: {
    projects: selectedGroups.map((test) => ({ extends: true, test, plugins: test.isolate ? [] : plugins })),
    tags: [{ name: "gate", description: "A slow test that `.ci/run` runs too. The others run only in `.ci/run --full`." }],
    // Loading every module again would take most of a small file's time; the setup file resets what modules keep.
    isolate: false,
    setupFiles: ["./harness/dev/testing/before-each-file.ts"],
    // Transformed sources are kept between runs: a single test file starts in half the time.
    fsModuleCache: true,
    maxWorkers: availableParallelism(),
    // As a user's node loads it.
    server: { deps: { external: [/\/dist\/(?:harness|protocols)\//] } },
    // These only end a test that hangs. A slow and busy machine must stay far below them.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
