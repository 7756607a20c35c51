/** Finds the hosts and ports under which a project's own configuration knows its databases, so that an isolated run can lead them to ours. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { standards } from "../../../hosts/live/isolation/endpoints.ts";
import { type Codebase, isSecret } from "../survey/codebase.ts";
import { type Database, kinds } from "./databases.ts";

const configFiles = /\.(?:py|go|rb|java|kt|php|rs|exs?|cs|[cm]?[jt]s|properties|ya?ml|toml|ini|cfg|conf|json)$|(?:^|\/)\.env/;
const foreignFiles = /(?:^|\/)(?:site-packages|venv|target|deps)\/|lock\./;
const maxHosts = 8;

const urlPattern = /\b([a-z][\w+]{1,30}):\/\/(?:[^\s@/"']{0,200}@)?([\w.-]{1,253})(?::(\d{2,5}))?(?=[/?"'\s]|$)/gi;
/** `DB_PORT=5433`, `"PORT": "5433"`, `port=5433` and `tcp(localhost:3307)`. */
const portPattern = /\b(\w{0,40})port["']?\s{0,3}[:=,]\s{0,3}["']?(\d{4,5})\b|@tcp\([\w.]{1,20}:(\d{4,5})\)/gi;
/** What stands near the port of a database, and not near that of a web server. */
const nearDatabase = /database|dbname|datasource|\bdb\b|postgres|psycopg|mysql|mariadb|mongo|redis/i;
const nearBytes = 200;

/** Each address in the text, as "host:port", with its database. */
function addressesIn(text: string, databases: readonly Database[]): (readonly [Database, string])[] {
  const named = (word: string): Database | undefined => databases.find(({ service }) => kinds[service].word.test(word));
  const urls = [...text.matchAll(urlPattern)].flatMap(([, scheme, host, port]) => {
    const database = named(scheme!);
    const name = host === "127.0.0.1" ? "localhost" : host!.toLowerCase();
    // Only loopback addresses exist in a sandbox.
    return database === undefined || /^[\d.]+$/.test(name) ? [] : [[database, `${name}:${port ?? database.port}`] as const];
  });
  const ports = [...text.matchAll(portPattern)].flatMap(({ 1: prefix = "", 2: port, 3: dialed, index }) => {
    const near = text.slice(Math.max(0, index - nearBytes), index + nearBytes);
    const isMain = /db|database|sql/i.test(prefix) || (prefix === "" && nearDatabase.test(near) && /user/i.test(near));
    const database = named(prefix) ?? (isMain ? databases.find(({ role }) => role === "db") : undefined);
    return database === undefined ? [] : [[database, `localhost:${port ?? dialed}`] as const];
  });
  return [...urls, ...ports];
}

/** By role. Addresses that lead there anyway are left out. Of a file with real values, such as `.env`, only ports of localhost are taken. */
export function findHosts(project: string, base: Codebase, databases: readonly Database[]): Record<string, string[]> {
  const secrets = readdirSync(project)
    .filter(isSecret)
    .filter((name) => statSync(join(project, name), { throwIfNoEntry: false })?.isFile() === true)
    .flatMap((name) => {
      try {
        return addressesIn(readFileSync(join(project, name), "utf8"), databases);
      } catch {
        // The app cannot read it either.
        return [];
      }
    });
  const found = [
    ...secrets.filter(([, address]) => address.startsWith("localhost:")),
    ...base.files
      .filter((path) => configFiles.test(path) && !foreignFiles.test(path))
      .flatMap((path) => addressesIn(base.text(path), databases)),
  ];
  const usual = databases.flatMap(({ service, port, role }) =>
    ["localhost", role, ...standards[service]!.hosts].map((name) => `${name}:${port}`),
  );
  const hostsOf = (database: Database): string[] =>
    [...new Set(found.flatMap(([one, address]) => (one === database && !usual.includes(address) ? address : [])))].slice(
      0,
      maxHosts,
    );
  return Object.fromEntries(databases.map((database) => [database.role, hostsOf(database)]));
}
