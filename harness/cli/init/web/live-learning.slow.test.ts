/** `init` on real processes: it fills in a variable, and learns routes, bodies and a log-in, as it does in the simulation. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installDrivers, lacks, lacksIsolation } from "../../../hosts/live/databases/testing/servers.ts";
import { project } from "../../../hosts/live/testing/project.ts";

describe.each([
  { program: "mariadbd", driver: "mysql2" },
  { program: "mongod", driver: "mongodb" },
])("with $driver", ({ program, driver }) => {
  const { folder, write, start, read } = project();

  it.skipIf(lacks(program) || lacksIsolation())("learns a write that only an administrator may send", async () => {
    installDrivers(folder);
    write("package.json", JSON.stringify({ name: "shop", type: "module", dependencies: { [driver]: "*" } }));
    write("server.js", readFileSync(join(import.meta.dirname, "../../../hosts/live/databases/testing/members.js"), "utf8"));
    const { said } = await start("init", "--app", "server.js", "--no-search", "--time", "1h").ended;
    expect(said).toMatch(/made-up values: SITE_NAME .*2 of 2 writes changed a store.* ann is made an administrator/);
    // Only the validator reveals this value.
    expect(read("scenarios/server.openapi.yaml")).toContain("mauve");
  });
});
