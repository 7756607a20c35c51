/** Rewrites the startup message of a client, so that PostgreSQL accepts any user and database name. */

import { message } from "../../../common/postgres-wire.ts";
import { implicitRoleSuffix } from "../../../simulated-databases/postgres/engine/roles.ts";
import { postgresClient } from "./client.ts";

const superuser = "postgres";
const rolesQuery = `SELECT rolname, rolcanlogin, quote_ident(rolname) FROM pg_roles r WHERE oid >= 16384
  AND NOT EXISTS (SELECT FROM pg_roles WHERE rolname = r.rolname || '${implicitRoleSuffix}')`;

/**
 * As in the simulation, a user whose role the migrations have created keeps it, and any other user is the superuser. The server is asked at
 * each login, because a setup command or a test suite can create a role at any time. Other chunks are returned as they are.
 * With `keepsNames`, a database that exists is kept in the same way.
 */
export function loginRewriter(port: number, keepsNames = false): (chunk: Buffer) => Buffer | Promise<Buffer> {
  const client = postgresClient(port);
  /** As last read. They are used while the server accepts no connection. */
  let roles = new Set<string>();
  const roleOf = async (user: string): Promise<string> => {
    if (user === superuser) return user;
    try {
      const rows = (await client.query(rolesQuery))[0]!;
      roles = new Set(rows.map(([name]) => name!));
      const [, canLogIn, quoted] = rows.find(([name]) => name === user) ?? [];
      // Deployments often add LOGIN together with the password, outside the migrations.
      if (canLogIn === "f") await client.query(`ALTER ROLE ${quoted} LOGIN`);
    } catch {
      // The client gets the server's error on its own connection.
    }
    return roles.has(user) ? user : superuser;
  };
  const databaseOf = async (name: string): Promise<string> => {
    if (!keepsNames) return "postgres";
    // Without the list, the client gets the server's error rather than another database.
    const [rows] = await client.query("SELECT datname FROM pg_database").catch(() => [[[name]]]);
    return rows!.some(([one]) => one === name) ? name : "postgres";
  };
  return (chunk) => {
    if (chunk.length < 9 || chunk.readUInt32BE(0) > chunk.length || chunk.readUInt16BE(4) !== 3) return chunk;
    const length = chunk.readUInt32BE(0);
    const pairs = chunk.toString("latin1", 8, length - 1).match(/[^\0]+\0[^\0]*\0/g) ?? [];
    const parameter = (name: string): string =>
      Buffer.from(pairs.find((pair) => pair.startsWith(`${name}\0`))?.split("\0")[1] ?? "", "latin1").toString();
    const others = Buffer.from(pairs.filter((pair) => !/^(?:user|database)\0/.test(pair)).join(""), "latin1");
    const rewritten = (user: string, database: string): Buffer => {
      const login = Buffer.from(`user\0${user}\0database\0${database}\0`);
      return Buffer.concat([
        message("", Buffer.concat([chunk.subarray(4, 8), login, others, Buffer.alloc(1)])),
        chunk.subarray(length),
      ]);
    };
    const user = parameter("user");
    if (user === superuser && !keepsNames) return rewritten(user, "postgres");
    return Promise.all([roleOf(user), databaseOf(parameter("database") || user)]).then((names) => rewritten(...names));
  };
}
