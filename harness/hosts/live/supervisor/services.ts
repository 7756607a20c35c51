/**
 * Runs the installed PostgreSQL and Redis servers for the roles `postgres()` and `redis()`. Like the simulated servers, they
 * accept any user, password and database name.
 */

import { existsSync, realpathSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import type { PostgresOptions, RedisOptions } from "../../common/define.ts";
import { readMigrations } from "../../simulated-databases/postgres/migrations.ts";
import { loginRewriter } from "../databases/postgres/login.ts";
import { createDataFolder, saveTemplate } from "./data-folder.ts";
import type { Rewrite } from "./links.ts";
import { acceptPostgresTls } from "./postgres-tls.ts";
import { findProgram } from "./programs.ts";

export interface ServiceSite {
  readonly role: string;
  /** The node's folder, that of the app's file, and one that lasts for all runs. */
  readonly folder: string;
  readonly from: string;
  readonly kept: string;
  /** The port to listen on. */
  readonly real: number;
  /** Whether the workload `api` holds its statements and rewinds it. */
  readonly isInspected: boolean;
  /** Given if the role has a setup command: a folder in which the server may keep its data after that, for later runs. */
  readonly prepared: string | undefined;
  /** Whether a client that names an existing database gets that one, and any other client the prepared one. */
  readonly keepsNames?: boolean;
  /** Whether no database is prepared. MySQL then creates the one that a client names, since migration tools look up its name. */
  readonly startsEmpty?: boolean;
  /** Runs a program to its end. @throws when it fails */
  run(command: readonly string[], owner?: number): Promise<void>;
}

export interface RealService {
  /** The port that programs dial. */
  readonly port: number;
  readonly command: readonly string[];
  readonly owner?: number | undefined;
  readonly farewell?: NodeJS.Signals;
  readonly stopSignal?: "SIGINT";
  /** Before the first start, and after it. */
  before?(): Promise<void>;
  after?(): Promise<void>;
  /** Whether it has recovered and takes clients, by what it prints. */
  readonly isReady: RegExp;
  rewriter(): Rewrite;
  /** Given if a login needs the right password. Creates the users of the URLs in this text. */
  addUsersFrom?(text: string): Promise<void>;
  /** Given if its clients may ask for TLS. Calls `use` with the connection as plain text. */
  acceptTls?(socket: Socket, use: (plain: Socket) => void): void;
  /** The variables by which a setup program finds the server at this address. */
  clientEnv?(host: string, port: number): Readonly<Record<string, string>>;
  /** Looks at the variables of each program before it starts. @throws if one asks for something that the server does not offer */
  checkEnv?(env: Readonly<Record<string, string | undefined>>): void;
  /** Copies its data to `prepared`, after the setup command. Where that folder exists, a run must start from it, and skips the command. */
  savePrepared?(): Promise<void>;
}

const nobody = 65_534;

/** The user id for a database server; undefined unless this process is root. PostgreSQL refuses root, and MariaDB asks for no password here. */
export const serverOwner = (): number | undefined => (process.getuid?.() === 0 ? nobody : undefined);

export function realPostgres({ sql = [], settings = {} }: PostgresOptions, site: ServiceSite): RealService {
  const { role, folder, from, kept, real, run, prepared } = site;
  const isPrepared = prepared !== undefined && existsSync(prepared);
  const find = (name: string): string => findProgram(`the role ${role}`, name, from);
  const server = realpathSync(find("postgres"));
  const beside = (name: string): string => (existsSync(join(dirname(server), name)) ? join(dirname(server), name) : find(name));
  const [initdb, psql, data] = [beside("initdb"), beside("psql"), join(folder, "data")];
  const owner = serverOwner();
  // A kill leaves what the system has cached, so nothing needs to reach the disk.
  const all = {
    fsync: "off",
    shared_buffers: "16MB",
    // The request that closes a cycle of locks is then always the victim, and nothing moves rows between two tries.
    ...(site.isInspected && { deadlock_timeout: "1ms", autovacuum: "off" }),
    ...settings,
    port: real,
    listen_addresses: "127.0.0.1",
    unix_socket_directories: "",
  };
  // Shared memory of other kinds would outlast a killed server.
  const memory = { dynamic_shared_memory_type: "mmap", lc_messages: "C" };
  const client = [psql, "-Xq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", String(real), "-U", "postgres"];
  const rewriteLogin = loginRewriter(real, site.keepsNames);
  return {
    port: Number(settings["port"] ?? 5432),
    command: [
      server,
      "-D",
      data,
      ...Object.entries({ ...all, ...memory }).flatMap(([name, value]) => ["-c", `${name}=${value}`]),
    ],
    owner,
    // Its segment of System V memory would stay.
    farewell: "SIGQUIT",
    // A fast shutdown, as in its Docker image. After SIGTERM it would wait until all clients have left.
    stopSignal: "SIGINT",
    before: () =>
      createDataFolder(data, isPrepared ? prepared : join(kept, "postgres"), owner, () =>
        run(
          [initdb, "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync", "--wal-segsize=1"],
          owner,
        ),
      ),
    async after() {
      for (const statements of readMigrations(isPrepared ? [] : sql, { app: from, role, from }).scripts) {
        const script = join(folder, "migration.sql");
        const parts = statements.map(({ text, rows }) => `${text}\n;\n${rows === undefined ? "" : `${rows}\\.\n`}`);
        writeFileSync(script, parts.join(""));
        // psql names the line of this script on which the statement ends.
        const withSource = ({ message }: Error): Error => {
          let left = Number([...message.matchAll(/migration\.sql:(\d+): (?:ERROR|FATAL)/g)].at(-1)?.[1] ?? 1);
          const failed = parts.findIndex((part) => {
            left -= part.split("\n").length - 1;
            return left <= 0;
          });
          const { file, line } = statements.at(failed) ?? { file: script, line: 1 };
          return new Error(`${file}:${line}: ${message}`);
        };
        await run([...client, "-f", script]).catch((error: Error) => Promise.reject(withSource(error)));
      }
    },
    isReady: /ready to accept connections/,
    rewriter: () => firstChunks(rewriteLogin),
    acceptTls: acceptPostgresTls,
    clientEnv: (host, port) => ({
      DATABASE_URL: `postgresql://postgres@${host}:${port}/postgres`,
      PGHOST: host,
      PGPORT: String(port),
      PGUSER: "postgres",
    }),
    async savePrepared() {
      // Nothing else is connected, so the copy is what a kill would leave.
      await run([...client, "-c", "CHECKPOINT"]);
      saveTemplate(data, prepared!);
    },
  };
}

export function realRedis({ appendfsync }: RedisOptions, { role, folder, from, real }: ServiceSite): RealService {
  const log = appendfsync === undefined ? [] : ["--appendonly", "yes", "--appendfsync", appendfsync];
  const server = findProgram(`the role ${role}`, "redis-server", from);
  return {
    port: 6379,
    command: [server, "--bind", "127.0.0.1", "--port", String(real), "--dir", folder, "--save", "", ...log],
    isReady: /Ready to accept connections/,
    rewriter: () => firstChunks(asDefaultUser),
  };
}

/** A client logs in with its first chunk, or with its second after it has asked for encryption. */
function firstChunks(rewrite: Rewrite): Rewrite {
  let chunks = 0;
  return (chunk) => (++chunks <= 2 ? rewrite(chunk) : chunk);
}

/** The user "default" has no password, and then takes any. */
function asDefaultUser(chunk: Buffer): Buffer {
  const text = chunk
    .toString("latin1")
    .replace(
      /^(\*3\r\n\$4\r\nauth\r\n|\*\d\r\n\$5\r\nhello\r\n\$1\r\n\d\r\n\$4\r\nauth\r\n)\$\d+\r\n[^\r]*\r\n/i,
      "$1$$7\r\ndefault\r\n",
    )
    .replace(/^\*2(\r\n\$4\r\nauth\r\n)/i, "*3$1$$7\r\ndefault\r\n");
  return Buffer.from(text, "latin1");
}
