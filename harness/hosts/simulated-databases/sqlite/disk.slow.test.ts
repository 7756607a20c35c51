/** SQLite under load and under power cuts. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { printedBy, writeFiles } from "../../nodejs/testing/project.ts";

const project = mkdtempSync(join(tmpdir(), "sqlite-"));
afterAll(() => rmSync(project, { recursive: true }));

describe("SQLite on the simulated disk", () => {
  it("lets an app write thousands of rows in one turn", async () => {
    writeFiles(project, {
      "fill.mjs": `import { DatabaseSync } from "node:sqlite";
        const db = new DatabaseSync("app.db");
        db.exec("create table t (x)" + "; insert into t values (1)".repeat(700));
        console.log(db.prepare("select sum(x) as n from t").get().n);`,
    });
    expect(await printedBy(project, { entry: "./fill.mjs" })).toEqual(["700"]);
  });

  it("loses acknowledged rows in power cuts only under the settings that allow it", async () => {
    const path = join(import.meta.dirname, "testing/settings.yaml");
    const catalogue = await catalogueFor(new URL("../../../registry.ts", import.meta.url).href, [path]);
    const losing: string[] = [];
    for (const scenario of readCases(path, catalogue)) {
      const prepared = prepare(scenario, catalogue);
      for (let seed = 1; seed <= 4; seed++) {
        const { verdict, violation } = await inMacrotask(() => runOnce(prepared, seed));
        if (verdict === "valid") continue;
        losing.push(`${scenario.case}: ${violation?.check}`);
        break;
      }
    }
    const expected = ["wal-normal", "wal-off", "delete-full", "delete-normal", "delete-off"];
    expect(losing).toEqual(expected.map((one) => `${one}: linearizable`));
  });
});
