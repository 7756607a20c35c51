/** The environment for a project's programs: that of its example file, with every address of a database or mail server led to the simulated one. */

import { type Codebase, matchesIn } from "./codebase.ts";
import { optionsOf } from "./database-url.ts";
import { findPublished } from "./env-sources.ts";
import { hasDefault, isHarmless, isSecretName, madeUpValue } from "./placeholders.ts";
import { findPrisma, type Store, type Stores } from "./stores.ts";

export interface Environment {
  /** The example file that was read. */
  readonly example: string | undefined;
  readonly values: Readonly<Record<string, string>>;
  /** The names that got a made-up value. */
  readonly invented: readonly string[];
  /** The stores whose address one of the variables gives. */
  readonly addressed: ReadonlySet<Store>;
}

export const sqliteFile = "/data/app.db";
const isPortName = /^(?:(?:APP|API|HTTP|SERVER|NODE|WEB)_)?PORT$/;

export function readEnvironment(base: Codebase, stores: Stores): Environment {
  const names = namesIn(base);
  const { example, given } = findPublished(base, names);
  const values: Record<string, string> = {};
  const invented: string[] = [];
  const addressed = new Set<Store>();
  for (const name of new Set([...Object.keys(given), ...names])) {
    if (/(?:^|_)(?:TEST|SHADOW)(?:_|$)/.test(name) || ["NODE_ENV", "TZ", "HOSTNAME"].includes(name)) continue;
    // Apps that can use several databases choose MySQL if it has an address.
    if (/^(?:MYSQL|MARIADB)/.test(name) && (stores.postgres || stores.sqlite)) continue;
    const written = given[name]?.replace(/\$\{(\w+)\}/g, (_, other: string) => values[other] ?? given[other] ?? "");
    const store = storeOf(name, written ?? "", stores);
    const led = store === undefined ? undefined : valueFor(store, name, written ?? "", base);
    if (led !== undefined) {
      values[name] = led.value;
      if (led.isAddress) addressed.add(store!);
    } else if (written && (!isPortName.test(name) || /^\d+$/.test(written))) values[name] = written;
    else if ((isSecretName(name) || isHarmless(name)) && !hasDefault(base, name)) {
      values[name] = madeUpValue(base, name);
      invented.push(name);
    } else if (isPortName.test(name)) values[name] = "3000";
  }
  if (!Object.keys(values).some((name) => isPortName.test(name))) values["PORT"] = "3000";
  // In production, apps often demand TLS or a build.
  values["NODE_ENV"] = given["NODE_ENV"] || "development";
  return { example, values, invented, addressed };
}

/** The variables that the code reads, directly or through a library that checks them. */
export function namesIn(base: Codebase): string[] {
  const files = [...base.code, ...base.files.filter((path) => path.endsWith(".prisma"))];
  const read = /(?:\benv(?:\.get\(|\.|\[|\()|\.get(?:OrThrow)?(?:<\w+>)?\()["'`]?([A-Z][A-Z\d_]{2,})\b/g;
  const declared = /\b([A-Z][A-Z\d_]{2,}):\s*(?:z\.|Joi\.|Env\.|Type\.|v\.|(?:str|port|url|host|num|bool)\()/g;
  const taken = matchesIn(base, files, /\{([^{}]*)\}\s*=\s*process\.env\b/g).flatMap(
    (list) => list.match(/(?<=(?:^|,)\s*)[A-Z][A-Z\d_]{2,}\b/g) ?? [],
  );
  return [...matchesIn(base, files, read), ...matchesIn(base, files, declared), ...taken];
}

function storeOf(name: string, value: string, stores: Stores): Store | undefined {
  if (/^smtps?:/.test(value) || /(?:MAIL|MAILER|SMTP)_(?:SMTP_)?(?:HOST|SERVER|PORT)$|^SMTP_URL$/.test(name))
    return stores.smtp ? "smtp" : undefined;
  if (/^rediss?:/.test(value) || /REDIS|VALKEY/.test(name)) return stores.redis ? "redis" : undefined;
  if (/^(?:mysql|mongodb)/.test(value) && !stores.postgres && !stores.sqlite) return undefined;
  const isGeneral = /(?:^|_)(?:DB|DATABASE|TYPEORM|SQL)(?:_|$)|^DB[A-Z]+$|^CONNECTION_STRING$|^DIRECT_URL$/.test(name);
  if (stores.postgres && (/^postgres(?:ql)?:/.test(value) || /^PG|POSTGRES/.test(name) || isGeneral)) return "postgres";
  return stores.sqlite && (/SQLITE/.test(name) || /\.(?:db|sqlite3?)$/.test(value) || isGeneral) ? "sqlite" : undefined;
}

function postgresUrl(example: string, base: Codebase): string {
  const scheme = /^postgres(?:ql)?(?=:)/.exec(example)?.[0];
  // The migrations of Prisma name no schema, and are applied to the default one.
  const own = findPrisma(base) === undefined ? example : example.replace(/(?<=[?&]schema=)[^&]*/, "public");
  return `${scheme ?? "postgres"}://postgres:postgres@db:5432/app${scheme === undefined ? "" : optionsOf(own)}`;
}

/** Undefined for a setting that may stay as it is. */
function valueFor(store: Store, name: string, value: string, base: Codebase): { value: string; isAddress?: true } | undefined {
  const isUrl = /(?:URL|URI|DSN|CONNECTION_STRING)$/.test(name) || /^\w+:\/\//.test(value);
  if (store === "smtp") return { value: isUrl ? "smtp://mail:587" : name.endsWith("PORT") ? "587" : "mail" };
  if (store === "sqlite") {
    if (value === "" && /(?:DIALECT|TYPE)$/.test(name)) return { value: "sqlite" };
    if (value === "" && /(?:(?:DB|DATABASE)_NAME|DATABASE|DB)$/.test(name)) return { value: "app.db" };
    if (!isUrl && !/(?:PATH|FILE|FILE_?NAME|LOCATION|STORAGE)$/.test(name) && !/\.(?:db|sqlite3?)$/.test(value)) return undefined;
    const wantsUrl = value === "" && isUrl && base.uses("@libsql/client", "@prisma/client").length > 0;
    return { value: `${wantsUrl ? "file:" : (/^(?:file|sqlite):/.exec(value)?.[0] ?? "")}${sqliteFile}`, isAddress: true };
  }
  const [host, port] = store === "redis" ? ["cache", "6379"] : ["db", "5432"];
  if (isUrl)
    return { value: store === "redis" ? `redis://cache:6379${optionsOf(value)}` : postgresUrl(value, base), isAddress: true };
  if (/HOST(?:NAME)?$/.test(name)) return { value: host, isAddress: true };
  if (/PORT$/.test(name)) return { value: port };
  if (/(?:SSL|TLS)(?:_ENABLED)?$/.test(name)) return value === "" ? undefined : { value: "false" };
  if (/SSL_?MODE$/.test(name)) return { value: "disable" };
  if (/USER(?:NAME)?$/.test(name)) return { value: store === "redis" ? "default" : "postgres" };
  if (/PASS(?:WORD)?$/.test(name)) return { value: "secret" };
  const isOtherKind = value === "" ? !name.endsWith("CONNECTION") : /^m(?:ysql|aria)|sqlite/.test(value);
  if (store === "postgres" && /(?:CLIENT|DIALECT|TYPE|DRIVER|CONNECTION)$/.test(name) && isOtherKind)
    return { value: /CLIENT$/.test(name) ? "pg" : "postgres" };
  return store === "postgres" && value === "" && /(?:NAME|DATABASE|DB)$/.test(name) ? { value: "app" } : undefined;
}
