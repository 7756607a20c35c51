/** Leads a test suite to seedquake's databases: under isolation by the addresses that it is configured with, and otherwise by variables. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { readEnvFile } from "../../hosts/common/env-files.ts";
import { type DatabaseKind, databaseKinds, type SuiteOptions } from "./result.ts";

type Variables = Readonly<Record<string, string | undefined>>;
export type Ports = Readonly<Record<DatabaseKind, number>>;

/** The scheme with the user, the kind, the hosts with their ports, and the rest. */
const databaseUrl = /^((?:jdbc:)?(postg(?:res|is)|mysql|mariadb|mongodb|redis)[\w+]*:\/\/(?:[^/?]*@)?)([^/?]*)(.*)$/is;

function kindOfScheme(scheme: string): DatabaseKind {
  const name = scheme.toLowerCase();
  return name.startsWith("postg") ? "postgres" : name === "mariadb" ? "mysql" : (name as DatabaseKind);
}

/** The variables of the project's env files, those of the files for tests last. */
export function readProjectVariables(folder: string): Variables[] {
  const names = readdirSync(folder).filter((name) => /^\.env(?:\.(?:local|test\w*|test\.local))?$/.test(name));
  return names.sort().flatMap((name) => {
    try {
      return [readEnvFile(join(folder, name))];
    } catch {
      // A virtual environment is often called .env.
      return [];
    }
  });
}

/** The hosts and ports in the database URLs among these variables. */
export function hostsIn(sources: readonly Variables[]): SuiteOptions["hosts"] {
  return sources.flatMap((variables) =>
    Object.values(variables).flatMap((value) => {
      const [, , scheme, hosts = ""] = databaseUrl.exec(value ?? "") ?? [];
      return hosts.split(",").flatMap((address) => {
        const [, host, port] = /^([\w.-]+)(?::(\d+))?$/.exec(address) ?? [];
        return host === undefined ? [] : [{ kind: kindOfScheme(scheme!), host, ...(port && { port: Number(port) }) }];
      });
    }),
  );
}

const urlOf = (kind: DatabaseKind, port: number): string =>
  ({
    postgres: `postgresql://postgres@127.0.0.1:${port}/postgres`,
    mysql: `mysql://root@127.0.0.1:${port}/app`,
    mongodb: `mongodb://127.0.0.1:${port}/test`,
    redis: `redis://127.0.0.1:${port}`,
  })[kind];

/** The beginnings of the usual names for a host and a port. */
const prefixes: Readonly<Record<DatabaseKind, readonly string[]>> = {
  postgres: ["PG", "POSTGRES_"],
  mysql: ["MYSQL_"],
  mongodb: ["MONGO_", "MONGODB_"],
  redis: ["REDIS_"],
};

/**
 * The variables for a run without isolation. Each database URL in `sources` keeps all but its host and port. The variables that name no
 * kind, such as DB_PORT, lead to the first kind in `sources` other than Redis, or to PostgreSQL.
 */
export function usualVariables(sources: readonly Variables[], ports: Ports): Record<string, string> {
  const all: Variables = Object.assign({}, ...sources);
  const main = hostsIn([all]).find(({ kind }) => kind !== "redis")?.kind ?? (all["DB_PORT"] === "3306" ? "mysql" : "postgres");
  const variables: Record<string, string> = {
    DATABASE_URL: urlOf(main, ports[main]),
    TEST_DATABASE_URL: urlOf(main, ports[main]),
    REDIS_URL: urlOf("redis", ports.redis),
    MONGODB_URI: urlOf("mongodb", ports.mongodb),
    MONGO_URL: urlOf("mongodb", ports.mongodb),
    MYSQL_TCP_PORT: String(ports.mysql),
  };
  for (const kind of databaseKinds)
    for (const prefix of [...prefixes[kind], ...(kind === main ? ["DB_", "DATABASE_"] : [])]) {
      variables[`${prefix}PORT`] = String(ports[kind]);
      // An app that takes only its host from a variable would otherwise reach the user's own server at the standard port.
      const takesPort = `${prefix}PORT` in all || (prefix === "PG" && !("PGHOST" in all));
      if (takesPort) variables[`${prefix}HOST`] = "127.0.0.1";
      if (takesPort && `${prefix}SERVER` in all) variables[`${prefix}SERVER`] = "127.0.0.1";
    }
  for (const [name, value] of Object.entries(all)) {
    const [, start, scheme, , rest = ""] = databaseUrl.exec(value ?? "") ?? [];
    if (scheme === undefined) continue;
    const [path, query = ""] = rest.split(/\?(.*)/s);
    const options = query
      .split("&")
      .filter((option) => !/^(?:(?:host|hostaddr|port|socket|unix_socket|replicaSet)=|$)/i.test(option));
    const address = `127.0.0.1:${ports[kindOfScheme(scheme)]}`;
    variables[name] = `${start!.replace("+srv", "")}${address}${path}${options.length > 0 ? `?${options.join("&")}` : ""}`;
  }
  return variables;
}

const placeholder = new RegExp(`\\{(${databaseKinds.join("|")})\\.(url|host|port)\\}`, "g");

/** Replaces placeholders such as {postgres.port}. */
export function fillPlaceholders(variables: SuiteOptions["variables"], ports: Ports): Record<string, string> {
  const fill = (_: string, kind: DatabaseKind, part: string): string =>
    part === "url" ? urlOf(kind, ports[kind]) : part === "host" ? "127.0.0.1" : String(ports[kind]);
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, value.replace(placeholder, fill)]));
}
