/** Runs the installed MariaDB server for a role that is `mysql()`. The server accepts any user and password. */

import { chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { MysqlOptions } from "../../../common/define.ts";
import { migrationFiles } from "../../../simulated-databases/postgres/migration-files.ts";
import { downMarker } from "../../../simulated-databases/postgres/sql-script.ts";
import { createDataFolder } from "../../supervisor/data-folder.ts";
import { findProgram } from "../../supervisor/programs.ts";
import { type RealService, type ServiceSite, serverOwner } from "../../supervisor/services.ts";
import { quote } from "./catalog.ts";
import { toleratingDatabase } from "./create-database.ts";
import { loginRewriter } from "./login.ts";

export function realMysql({ database = "app", sql = [], settings = {} }: MysqlOptions, site: ServiceSite): RealService {
  const { role, folder, from, kept, real, run } = site;
  const [server, install, client] = ["mariadbd", "mariadb-install-db", "mariadb"].map((name) =>
    findProgram(`the role ${role}`, name, from),
  ) as [string, string, string];
  const owner = serverOwner();
  const [data, temporary] = [join(folder, "data"), join(folder, "tmp")];
  // A kill leaves what the system has cached, so nothing needs to reach the disk.
  const storage = [
    "--innodb-log-file-size=8M",
    "--innodb-buffer-pool-size=32M",
    "--innodb-flush-method=nosync",
    "--debug-no-sync",
  ];
  const common = ["--no-defaults", `--datadir=${data}`, `--tmpdir=${temporary}`, ...storage];
  const all = {
    "character-set-server": "utf8mb4",
    "max-allowed-packet": "256M",
    "max-connections": 500,
    ...settings,
    port: real,
    "bind-address": "127.0.0.1",
    socket: "",
    "secure-file-priv": temporary,
    "local-infile": 0,
  };
  const source = (file: string, ...args: string[]): Promise<void> =>
    run([
      client,
      "--no-defaults",
      "--abort-source-on-error",
      "-h127.0.0.1",
      `-P${real}`,
      "-uroot",
      ...args,
      "-e",
      `source ${file}`,
    ]);
  const apply = (text: string, ...args: string[]): Promise<void> => {
    writeFileSync(join(folder, "migration.sql"), text);
    return source("migration.sql", "--default-character-set=utf8mb4", ...args);
  };
  return {
    port: Number(settings["port"] ?? 3306),
    command: [
      server,
      ...common,
      ...Object.entries(all).map(([name, value]) => `--${name}=${value}`),
      "--skip-grant-tables",
      "--skip-name-resolve",
      "--skip-ssl",
    ],
    owner,
    async before() {
      const missing = sql.find((one) => !existsSync(resolve(from, one)));
      if (missing !== undefined)
        throw new Error(
          `the role ${role} lists ${missing} under \`sql\`, and there is no such file or folder; write its path relative to the app's file`,
        );
      const schema = sql.find((one) => one.endsWith(".prisma"));
      if (schema !== undefined)
        throw new Error(`the role ${role} lists the Prisma schema ${schema} under \`sql\`; list its migrations instead`);
      mkdirSync(temporary, { recursive: true });
      if (owner !== undefined) chownSync(temporary, owner, owner);
      await createDataFolder(data, join(kept, "mysql"), owner, () =>
        run([install, ...common, "--skip-test-db", "--skip-name-resolve", "--auth-root-authentication-method=normal"], owner),
      );
    },
    async after() {
      await apply(`CREATE DATABASE IF NOT EXISTS ${quote(database)};`);
      for (const { path: file, skipped } of sql.flatMap((one) => migrationFiles(resolve(from, one)))) {
        if (skipped !== undefined) continue;
        const lines = readFileSync(file, "utf8")
          .replace(/^\uFEFF/, "")
          .split("\n");
        const down = lines.findIndex((line) => downMarker.test(line.trim()));
        const up = (down < 0 ? lines : lines.slice(0, down)).join("\n");
        await apply(toleratingDatabase(up, database), `--database=${database}`).catch((error: Error) =>
          Promise.reject(new Error(`${file}: ${error.message}`)),
        );
      }
    },
    clientEnv: (host, port) => ({ DATABASE_URL: `mysql://root@${host}:${port}/${encodeURIComponent(database)}` }),
    isReady: /ready for connections/,
    rewriter:
      site.keepsNames === true ? loginRewriter(real, site.startsEmpty === true ? undefined : database) : () => (chunk) => chunk,
  };
}
