/** The patterns of `SealSettings`, which both agents apply: the programs that may start in a sealed run, and the paths that are not recorded. */

import { realpathSync } from "node:fs";
import { tmpdir } from "node:os";

/** Programs that tools start for their own work, such as jest to list the project's files, and commands that only read. */
const tools = [
  "esbuild|(?:schema|query|migration)-engine\\S*|watchman|find(?!.* -(?:exec|ok|delete|fprint|fls))",
  "git (?:rev-parse|describe)|ps|pgrep|uname|ldd|ldconfig|getconf|sysctl|which|echo|true|cd|sleep|pg_isready",
].join("|");

/** A database client may start if its command names one of these ports, and no other port, host or URL. */
export function allowedCommands(ports: readonly number[]): string {
  const [port, host] = [`(?:${ports.join("|") || "none"})\\b`, "(?:localhost|127\\.0\\.0\\.1)(?![\\w.-])"];
  const [portOption, hostOption] = ["(?: -[pP] ?| --port[= ]|\\bport=)", "(?: -h ?| --host[= ]|\\bhost(?:addr)?=)"];
  const ours = `(?:${host}:|${portOption})${port}`;
  const foreign = `://(?!(?:[^ /@]*@)?${host}:${port}(?!,))|${portOption}(?!${port})\\d|${hostOption}(?! ?${host})|service=`;
  const postgres = `(?:psql|createdb|dropdb|pg_restore)(?=.*(?:${ours}| PGPORT=${port}))(?!.* PG(?:PORT=(?!${port})|HOST(?:ADDR)?=(?!${host})|SERVICE=))`;
  // With "localhost" or without a host, the MySQL client ignores the port and uses the default socket.
  const mysql = `(?:mysql|mariadb)(?=.*${hostOption}127\\.0\\.0\\.1)(?!.* (?:-S|--socket))`;
  const others = `(?:${mysql}|redis-cli|mongosh)(?=.*${ours})`;
  return `^(?:${tools}|(?:${postgres}|${others})(?!.*(?:${foreign})))(?: |$)`;
}

/** Restoring a cache would only make the next run slower. */
export function unrecordedPaths(ownFolders: readonly string[]): string {
  const folders = [
    "^/(?:proc|dev(?!/shm))",
    ...ownFolders.map((folder) => `^${RegExp.escape(realpathSync(folder))}`),
    `^${RegExp.escape(realpathSync(tmpdir()))}/(?:jest(?:_\\w+)?|tsx-\\w+|(?:node|v8)-compile-cache[^/]*)`,
    "/node_modules/\\.(?:vite|vitest|vite-temp)",
    "/(?:__pycache__|\\.pytest_cache|pytest-cache-files-\\w+|\\.npm)",
  ];
  return `(?:${folders.join("|")})(?:/|$)`;
}

/**
 * These paths are restored with the others, but are no reason to restore anything. pytest keeps the temporary folders of its last runs,
 * and a compiler's cache must agree with its output.
 */
export const scratchPaths = /\/(?:pytest-of-[^/]+|node_modules\/\.cache)(?:\/|$)/;
