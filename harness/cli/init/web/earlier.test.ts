import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import type { Learned } from "../../../web/learner/learn.ts";
import { appText, scenarioText } from "../app-text.ts";
import { earlierLessons, withEarlierLessons } from "../earlier.ts";
import { writeGenerated } from "../generated.ts";
import { namedServer } from "../server.ts";
import { firstConfig } from "../start/config.ts";

const project = mkdtempSync(join(tmpdir(), "init-earlier-"));
afterAll(() => rmSync(project, { recursive: true }));

const fields = '  // Logs in.\n  async login({ fetch }) {\n    await fetch("/in", {\n    });\n  },\n  accounts: ["host"],\n';
const earlier = { fields, skip: ["DELETE /me"], hasTwoNodes: true };

it("reads the log-in, the skipped requests and the second node from the files of an earlier init", () => {
  writeFiles(project, { "package.json": "{}", "server.js": "" });
  const server = namedServer("server.js", project);
  expect(earlierLessons(project, "server")).toEqual({ fields: "", skip: [], hasTwoNodes: false });
  mkdirSync(join(project, "scenarios"));
  const config = firstConfig(server.base, server.survey, undefined);
  const cases = { hasSql: false, links: [], hasReplicas: false, doubled: ["api"] };
  writeGenerated(join(project, "scenarios/server.app.ts"), appText(server, config, fields));
  writeGenerated(join(project, "scenarios/server.yaml"), scenarioText("server", earlier, cases));
  expect(earlierLessons(project, "server")).toEqual(earlier);
});

it.each([
  ["log-in", { hasFailed: true }],
  ["accounts", { fields, skip: earlier.skip }],
  ["last-round", { fields: "new", skip: earlier.skip }],
  [undefined, { fields: "new", skip: [] }],
] as const)("keeps what was not learned again if learning ended before: %s", (endedBefore, expected) => {
  const learned: Learned = { openapi: "", skip: [], files: [], fields: "new", found: [], needed: [], endedBefore };
  expect(withEarlierLessons(learned, earlier)).toMatchObject(expected);
});
