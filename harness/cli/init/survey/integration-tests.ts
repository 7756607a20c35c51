/** Finds tests that send requests to a project's server, which `seedquake race` can use. */

import { globSync } from "tinyglobby";
import type { Codebase } from "./codebase.ts";

export interface IntegrationTests {
  /** One of them, from the project's folder. */
  readonly file: string;
  /** The command that runs them. */
  readonly command: string;
}

const testFiles = [
  "**/{test,tests,__tests__,e2e,spec}/**/*.{js,ts,mjs,cjs,mts,py}",
  "**/*.{test,spec,e2e-spec}.{js,ts,mjs,cjs,mts}",
  "**/{test_*,*_test,tests,conftest}.py",
];
const ignore = ["**/{node_modules,site-packages,venv,vendor,dist,build}/**"];
const maxFiles = 500;

const nodeClient = /(?:from|require\()\s*["'](?:supertest|chai-http|light-my-request)["']|\.inject\(\s*\{[^}]*\b(?:url|method)\b/;
const pythonClient =
  /\b(?:fastapi|starlette)\.testclient\b|\bASGITransport\(|\.test_client\(|\bAPIClient\(|\bself\.client\.(?:post|put|patch|delete)\(/;
const write = /(?:\.|["'`])(?:post|put|patch|delete)\b/i;
const nodeRunner = /\b(?:jest|vitest|mocha)\b|\s--test\b/;
/** With these, the tests do not use a server that seedquake starts. */
const ownDatabases = ["mongodb-memory-server", "@shelf/jest-mongodb", "pg-mem", "testcontainers", "@testcontainers/postgresql"];

export function findIntegrationTests(project: string, base: Codebase): IntegrationTests | undefined {
  if (base.uses(...ownDatabases).length > 0) return undefined;
  const files = globSync(testFiles, { cwd: project, ignore, deep: 8, followSymbolicLinks: false })
    .filter((path) => !base.packages.some((folder) => path.startsWith(`${folder}/`)))
    .sort()
    .slice(0, maxFiles);
  // A generated project comes with a test that only reads.
  if (!files.some((path) => write.test(base.text(path)))) return undefined;
  const file = files.find((path) => (path.endsWith(".py") ? pythonClient : nodeClient).test(base.text(path)));
  const command = file === undefined ? undefined : file.endsWith(".py") ? pythonCommand(base) : nodeCommand(base, file);
  return command === undefined ? undefined : { file: file!, command };
}

function pythonCommand(base: Codebase): string {
  const settings = ["pytest.ini", "pyproject.toml", "setup.cfg", "tox.ini"].map(base.text).join("\n");
  const isDjango = /django/i.test(base.text("manage.py"));
  return isDjango && !/^\[(?:tool[.:])?pytest/m.test(settings) ? "python manage.py test" : "pytest";
}

/** A script such as test:e2e comes before `test` if the path of the file has its suffix. */
function nodeCommand({ manifest: { scripts = {} } }: Codebase, file: string): string | undefined {
  const names = Object.keys(scripts).filter((name) => /^[\w:-]+$/.test(name) && nodeRunner.test(scripts[name]!));
  const words = file.split(/\W/).filter((word) => word !== "test");
  const name = names.find((one) => words.includes(one.split(/\W/).at(-1)!)) ?? (names.includes("test") ? "test" : names[0]);
  return name && (name === "test" ? "npm test" : `npm run ${name}`);
}
