/** The Python agent with the real runners and test clients, on projects that have each route in a wrong and a right version. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { installSet, packageSets } from "../../../dev/testing/packages.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import type { SavedRace, SuiteResult } from "../result.ts";

const root = join(import.meta.dirname, "../../../..");

/** The routes that fail against a copy of their own request. */
const racyRoutes = ({ findings }: SuiteResult): string[] =>
  findings.flatMap(({ race, severity }) => (race.partner === undefined && severity === "wrong-data" ? [race.route] : [])).sort();

const statusAgainstCopy = ({ coverage }: SuiteResult, route: string): string | undefined =>
  coverage.pairs.find(({ first, second }) => first === route && second === route)?.status;

describe.skipIf(lacks("python3") || lacks("postgres"))("the Python agent", () => {
  let folder: string;
  let connections = 0;
  /** Stands for a store that seedquake cannot restore. */
  const index = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  const indexPort = (): number => (index.address() as AddressInfo).port;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "seedquake-python-"));
    cpSync(join(root, "harness/dev/testing/fixtures/python"), folder, { recursive: true });
    installSet(packageSets.python, folder);
    await new Promise<void>((done) => index.listen(0, "127.0.0.1", done));
  });

  afterAll(() => {
    index.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function race(project: string, args: string, saved: readonly SavedRace[] = [], mustPass = true): Promise<SuiteResult> {
    const built = join(root, "dist/harness/web/test-suites/race-tests.js");
    const { raceTests } = (await import(built)) as typeof import("../race-tests.ts");
    let output = "";
    const result = await raceTests(
      {
        command: [join(folder, "venv/bin/python"), ...args.split(" ")],
        folder: join(folder, project),
        consent: "option" as const,
        hosts: [],
        variables: { INDEX_PORT: String(indexPort()) },
        settings: {},
        saved,
        isReplay: saved.length > 0,
      },
      { output: (text) => (output += text), progress() {}, finding() {} },
    );
    if (!mustPass) return result;
    expect(result.problem, output).toBeUndefined();
    expect(result.tests, output).toMatchObject({ disturbed: [], failing: [], failsByItself: false });
    return result;
  }

  it("races Django's TestCase under Django's runner, and repeats a finding under pytest", async () => {
    const result = await race("django", "manage.py test --parallel 2");
    expect(result.tests.count).toBe(5);
    expect(racyRoutes(result)).toEqual(["POST /wrong/{id}/confirm", "POST /wrong/{id}/pay"]);
    expect(statusAgainstCopy(result, "POST /right/{id}/pay")).toBe("held");
    expect(result.uncalled).toEqual(["POST /untested"]);

    const findingOf = (route: string) => result.findings.find(({ race }) => race.route === route && race.partner === undefined)!;
    expect(findingOf("POST /wrong/{id}/confirm").violation.sentence).toContain("mail got 2 calls");
    const { race: saved, statements } = findingOf("POST /wrong/{id}/pay");
    expect(saved.test).toEqual({ file: "shop/test_orders.py", name: "OrderTests.test_wrong" });
    expect(statements.find(({ statement }) => statement.verb === "INSERT")?.site).toBe("shop/urls.py:27");

    const reasonOf = (route: string) => result.coverage.operations.find(({ name }) => name === route)?.reason;
    expect(reasonOf("POST /indexed/{id}/pay")).toContain(`127.0.0.1:${indexPort()}`);
    expect(reasonOf("POST /archived/{id}/pay")).toContain("the SQLite database archive.db");
    // That of test_indexed. The attempts of test_right have tried too.
    expect(connections).toBe(1);

    const again = await race("django", "-m pytest --ds shop.settings -n 2", [saved]);
    expect(again.tests.count).toBe(1);
    expect(racyRoutes(again)).toEqual(["POST /wrong/{id}/pay"]);
  });

  it("races the clients of Flask, Starlette and httpx, also where a test shares its SQLAlchemy session", async () => {
    const result = await race("flask-and-fastapi", "-m pytest -p no:django");
    expect(racyRoutes(result)).toEqual(["flask", "httpx", "starlette"].map((client) => `POST /${client}/wrong/{id}/pay`));
    for (const client of ["flask", "starlette"]) expect(statusAgainstCopy(result, `POST /${client}/right/{id}/pay`)).toBe("held");
    expect(result.uncalled).toEqual(["POST /httpx/right/{id}/pay"]);
  });

  it("races a test after one whose database was dropped by force, and after a failure under -x", async () => {
    expect(racyRoutes(await race("as-they-are", "-m pytest -x -p no:django -p no:xdist", [], false))).toEqual(["POST /sell"]);
  });

  it.each(["psycopg", "socket"])("stops the test's alarm while a database starts for %s", async (client) => {
    const { problem } = await race("as-they-are", `first_connection.py ${client}`, [], false);
    expect(problem?.sentence).toContain("the alarm has stood still");
  });

  it("runs the sitecustomize that it hides, and lets tests run when the supervisor has gone", () => {
    const own = join(folder, "own");
    mkdirSync(own);
    writeFileSync(join(own, "sitecustomize.py"), "marker = 'own'\n");
    const script = `import flask, sitecustomize, sys
app = flask.Flask("app")
app.post("/")(lambda: "created")
print(sitecustomize.marker, "seedquake_agent" in sys.modules, app.test_client().post("/").text)`;
    const env = {
      PYTHONDONTWRITEBYTECODE: "1",
      PYTHONPATH: `${join(import.meta.dirname, "python")}:${own}`,
      SEEDQUAKE_RACE: JSON.stringify({ socket: join(own, "absent"), ports: [], socketPaths: [], project: own }),
    };
    expect(execFileSync(join(folder, "venv/bin/python"), ["-c", script], { env, encoding: "utf8" })).toBe("own True created\n");
  });
});
