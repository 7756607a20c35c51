/** The groups of tests, one project each. `npm test` runs the fast ones, `npm run test:all` all of them. */

import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";

const named = (ending: string): string[] => ["harness", "protocols", "scenarios"].map((folder) => `${folder}/**/*${ending}`);

const groups = [
  // Needs nothing but Node, and no test takes many seconds.
  {
    name: "fast",
    include: named(".test.ts"),
    exclude: ["**/node_modules/**", ...named(".slow.test.ts"), ...named(".mocked.test.ts")],
  },
  // vi.mock does not replace a module that an earlier file has loaded, and its mocks would reach later files.
  { name: "fast-mocked", include: named(".mocked.test.ts"), isolate: true },
  // Takes many seconds, or needs a program such as a database server.
  { name: "slow", include: named(".slow.test.ts"), testTimeout: 600_000 },
  { name: "browser", include: ["harness/dev/testing/browser.ts"] },
  // These three install from npm.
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
  { name: "nodes", include: ["harness/dev/testing/nodes.ts"], testTimeout: 600_000, hookTimeout: 600_000 },
];

export default defineConfig({
  test: {
    projects: groups.map((test) => ({ extends: true, test })),
    // Most of a small file's time would go into loading everything anew; nothing here keeps state in modules.
    isolate: false,
    // Transformed sources are kept between runs: a single test file starts in half the time.
    experimental: { fsModuleCache: process.env["CI"] === undefined },
    maxWorkers: availableParallelism(),
    // As a user's node loads it.
    server: { deps: { external: [/\/dist\/(?:harness|protocols)\//] } },
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
