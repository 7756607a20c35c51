/** The maintenance operations of the MySQL client against the installed MariaDB. */

import { describe, expect, it } from "vitest";
import { lacks } from "../../live/databases/testing/servers.ts";
import { serverProject } from "../testing/server-project.ts";

const { runLastDisruptions } = serverProject();

describe.skipIf(lacks("mariadbd"))("MariaDB", () => {
  it("performs its operations, and says that no log expires", async () => {
    const { status, said } = await runLastDisruptions("mariadb", ["reach: [checkpoint, flush-logs, optimize]"]);
    expect(status, said).toBe(0);
    expect(said).toMatch(/planned switchover not tested: only group replication .* replica falls far behind (?:no inter|\d)/);
    expect(said).toContain("because db1 kept its binary log (binlog_expire_logs_seconds is 0, so nothing expires)");
  });

  it("loses a replica if the binary log expires soon", async () => {
    const { status, said } = await runLastDisruptions("mariadb", ['env: { EXPIRE: "5" }']);
    expect(status, said).toBe(1);
    expect(said).toMatch(/db2.*error 1236/);
  });

  it("lists what a user may not do", async () => {
    const { status, said } = await runLastDisruptions("mariadb", ['env: { RIGHTS: "replication slave, slave monitor" }']);
    expect(status, said).toBe(0);
    for (const statement of ["SET GLOBAL", "FLUSH LOGS", "SHOW BINARY LOGS"])
      expect(said).toMatch(new RegExp(`(?:because|not tested:) the user has no right to ${statement}`));
  });
});
