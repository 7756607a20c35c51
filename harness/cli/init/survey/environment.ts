/** The environment for a project's programs: that of its example file, with every address of a database led to the simulated one. */

import { parseEnv } from "node:util";
import { type Codebase, matchesIn } from "./codebase.ts";
import type { Stores } from "./stores.ts";

export interface Environment {
  /** The example file that was read. */
  readonly example: string | undefined;
  readonly values: Readonly<Record<string, string>>;
  /** The names that got a made-up value. */
  readonly invented: readonly string[];
  /** The stores whose address one of the variables gives. */
  readonly addressed: ReadonlySet<Store>;
}

type Store = "postgres" | "redis" | "sqlite";

const examples = ["example", "sample", "template", "dist", "defaults"].flatMap((word) => [
  `.env.${word}`,
  `.env-${word}`,
  `.env_${word}`,
  `env.${word}`,
  `${word}.env`,
  `.${word}.env`,
  `.env.local.${word}`,
  `.env.development.${word}`,
]);

export const sqliteFile = "/data/app.db";
/** 32 characters, which suits the usual demands on keys. */
const madeUpSecret = "0123456789abcdef0123456789abcdef";
const isSecretName = /SECRET|(?:^|_)(?:KEY|TOKEN|PASSWORD|SALT)$/;
export const isPortName = /^(?:(?:APP|API|HTTP|SERVER|NODE|WEB)_)?PORT$/;

export function readEnvironment(base: Codebase, stores: Stores): Environment {
  const example = examples.find((name) => base.kindOf(name) === "file");
  const given = (example === undefined ? {} : parseEnv(base.text(example))) as Readonly<Record<string, string>>;
  const values: Record<string, string> = {};
  const invented: string[] = [];
  const addressed = new Set<Store>();
  const code = base.code.map(base.text).join("\n");
  for (const name of new Set([...Object.keys(given), ...namesIn(base)])) {
    if (/(?:^|_)(?:TEST|SHADOW)(?:_|$)/.test(name) || ["NODE_ENV", "TZ", "HOSTNAME"].includes(name)) continue;
    // Apps that can use several databases choose MySQL if it has an address.
    if (/^(?:MYSQL|MARIADB)/.test(name) && (stores.postgres || stores.sqlite)) continue;
    const written = given[name]?.replace(/\$\{(\w+)\}/g, (_, other: string) => values[other] ?? given[other] ?? "");
    const store = storeOf(name, written ?? "", stores);
    const led = store === undefined ? undefined : valueFor(store, name, written ?? "", base);
    if (led !== undefined) {
      values[name] = led.value;
      if (led.isAddress) addressed.add(store!);
    } else if (written !== undefined && written !== "" && !/^<.*>$/.test(written)) values[name] = written;
    else if (isSecretName.test(name) && !new RegExp(`\\b${name}\\b["'\\]) ]*(?:\\?\\?|\\|\\|)|${name}\\b.*optional`).test(code)) {
      values[name] = madeUpSecret;
      invented.push(name);
    } else if (isPortName.test(name) && !new RegExp(`\\b${name}\\b.{0,40}\\d\\d`).test(code)) values[name] = "3000";
  }
  // In production, apps often demand TLS or a build.
  values["NODE_ENV"] = given["NODE_ENV"] || "development";
  return { example, values, invented, addressed };
}

/** Made-up values for the variables without one that a failed start names, in its message or on the line where it failed. */
export function missingIn(base: Codebase, problem: string, values: Environment["values"]): Record<string, string> {
  const lines = [...problem.matchAll(/\(([\w./-]+):(\d+)\)/g)].flatMap(([, name, line]) =>
    base.code
      .filter((file) => `/${file}`.endsWith(`/${name}`) || name!.endsWith(`/${file}`))
      .map((file) => base.text(file).split("\n")[Number(line) - 1]),
  );
  const said = new Set([problem, ...lines].join(" ").match(/\w+/g));
  const names = namesIn(base).filter((name) => said.has(name) && values[name] === undefined);
  const kinds = [
    [/UR[LI]$|ORIGINS?$|ENDPOINT$|DSN$/, "http://localhost:3000"],
    [/PORT$|_MS$|TIMEOUT|TTL|LIMIT|MAX|SIZE|ROUNDS|COUNT/, "10"],
    [/DIR$|PATH$|FOLDER$/, "/tmp"],
    [/HOST$|DOMAIN$/, "localhost"],
    [/MAIL(?:_FROM)?$/, "app@example.com"],
    [/EXPIR/, "1h"],
  ] as const;
  return Object.fromEntries(names.map((name) => [name, kinds.find(([pattern]) => pattern.test(name))?.[1] ?? madeUpSecret]));
}

/** The variables that the code reads, directly or through a library that checks them. */
function namesIn(base: Codebase): string[] {
  const files = [...base.code, ...base.files.filter((path) => path.endsWith(".prisma"))];
  const read = /(?:\benv(?:\.get\(|\.|\[|\()|\.get(?:OrThrow)?(?:<\w+>)?\()["'`]?([A-Z][A-Z\d_]{2,})\b/g;
  const declared = /\b([A-Z][A-Z\d_]{2,}):\s*(?:z\.|Joi\.|Env\.|Type\.|v\.|(?:str|port|url|host|num|bool)\()/g;
  const taken = matchesIn(base, files, /\{([^{}]*)\}\s*=\s*process\.env\b/g).flatMap(
    (list) => list.match(/(?<=(?:^|,)\s*)[A-Z][A-Z\d_]{2,}\b/g) ?? [],
  );
  return [...matchesIn(base, files, read), ...matchesIn(base, files, declared), ...taken];
}

function storeOf(name: string, value: string, stores: Stores): Store | undefined {
  if (/^rediss?:/.test(value) || /REDIS|VALKEY/.test(name)) return stores.redis ? "redis" : undefined;
  if (/^(?:mysql|mongodb)/.test(value) && !stores.postgres && !stores.sqlite) return undefined;
  const isGeneral = /(?:^|_)(?:DB|DATABASE|TYPEORM|SQL)(?:_|$)|^DB[A-Z]+$|^CONNECTION_STRING$|^DIRECT_URL$/.test(name);
  if (stores.postgres && (/^postgres(?:ql)?:/.test(value) || /^PG|POSTGRES/.test(name) || isGeneral)) return "postgres";
  return stores.sqlite && (/SQLITE/.test(name) || /\.(?:db|sqlite3?)$/.test(value) || isGeneral) ? "sqlite" : undefined;
}

/** Undefined for a setting that may stay as it is. */
function valueFor(store: Store, name: string, value: string, base: Codebase): { value: string; isAddress?: true } | undefined {
  const isUrl = /(?:URL|URI|DSN|CONNECTION_STRING)$/.test(name) || /^\w+:\/\//.test(value);
  if (store === "sqlite") {
    if (!isUrl && !/(?:PATH|FILE|FILE_?NAME|LOCATION|STORAGE)$/.test(name) && !/\.(?:db|sqlite3?)$/.test(value)) return undefined;
    const wantsUrl = value === "" && isUrl && base.uses("@libsql/client", "@prisma/client").length > 0;
    return { value: `${wantsUrl ? "file:" : (/^(?:file|sqlite):/.exec(value)?.[0] ?? "")}${sqliteFile}`, isAddress: true };
  }
  const [host, port] = store === "redis" ? ["cache", "6379"] : ["db", "5432"];
  if (isUrl)
    return { value: store === "redis" ? "redis://cache:6379" : "postgres://postgres:postgres@db:5432/app", isAddress: true };
  if (/HOST(?:NAME)?$/.test(name)) return { value: host, isAddress: true };
  if (/PORT$/.test(name)) return { value: port };
  if (/(?:SSL|TLS)(?:_ENABLED)?$/.test(name)) return value === "" ? undefined : { value: "false" };
  if (/SSL_?MODE$/.test(name)) return { value: "disable" };
  if (/USER(?:NAME)?$/.test(name)) return { value: store === "redis" ? "default" : "postgres" };
  if (/PASS(?:WORD)?$/.test(name)) return { value: "secret" };
  if (store === "postgres" && /(?:CLIENT|DIALECT|TYPE|DRIVER|CONNECTION)$/.test(name) && /^m(?:ysql|aria)/.test(value))
    return { value: /CLIENT$/.test(name) ? "pg" : "postgres" };
  return store === "postgres" && value === "" && /(?:NAME|DATABASE|_DB)$/.test(name) ? { value: "app" } : undefined;
}
