/**
 * Runs Prisma 5.11 to 6 without its native query engine. Those versions ship the same engine as WebAssembly, and load it if the client's
 * configuration has `engineWasm`. That engine reaches the database through a driver adapter, which is supplied here.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AppProcess } from "../app-process.ts";
import { endRun } from "../builtins/refused.ts";
import { webAssembly } from "../builtins/webassembly.ts";
import { classified } from "../diagnostics/observations.ts";

const engineFile = "query_engine_bg.postgresql";

/** The text of Prisma's runtime/library.js or binary.js as a hosted program loads it. `file`: its real path. */
export function withWebAssemblyEngine(text: string, file: string): string {
  if (!text.includes("getPrismaClient")) return text;
  if (file.endsWith(".mjs")) return 'export * from "./library.js";';
  if (file.endsWith("/binary.js")) return 'module.exports = require("./library.js");';
  // Prisma 5 has the engine as a file, and later versions of 6 as a module with its bytes.
  const [bytes, module] = [join(dirname(file), `${engineFile}.wasm`), join(dirname(file), `${engineFile}.wasm-base64.js`)];
  const base64 = existsSync(bytes)
    ? JSON.stringify(readFileSync(bytes, "base64"))
    : existsSync(module) && `require("./${engineFile}.wasm-base64.js").wasm`;
  const parts = `{ base64: () => ${base64}, glue: () => require("./${engineFile}.js"), adapter: () => require("@prisma/adapter-pg"), pg: () => require("pg") }`;
  // Finding the platform would start a child process.
  const withoutPlatform = text.replace(/await this\.(?:getCurrentBinaryTarget|getPlatform)\(\)/g, '"debian-openssl-3.0.x"');
  return `${withoutPlatform}
module.exports = { ...module.exports, getPrismaClient: require("seedquake:prisma").wrap(module.exports.getPrismaClient, ${parts}) };`;
}

interface Emitter {
  on(event: string, listener: (value: Emitter) => void): Emitter;
}

/** Loads modules as Prisma's runtime finds them. */
interface Parts {
  base64(): string | false;
  glue(): object;
  adapter(): { readonly PrismaPg: new (pool: object, options: object) => object };
  pg(): { readonly Pool: new (options: object) => Emitter };
}

/** What a generated client passes to `getPrismaClient`, as far as it is used here. */
interface ClientConfig {
  readonly clientVersion?: string;
  readonly activeProvider?: string;
  readonly generator?: { readonly config?: object; readonly previewFeatures?: readonly string[] };
  readonly inlineDatasources?: Readonly<
    Record<string, { readonly url: { readonly value?: string; readonly fromEnvVar?: string } }>
  >;
}

interface ClientOptions {
  readonly adapter?: object;
  readonly datasourceUrl?: string;
  readonly datasources?: Readonly<Record<string, { readonly url?: string }>>;
}

type GetClient = (config?: ClientConfig) => new (options?: ClientOptions) => object;

/** Compiling takes longer than a run, so each thread does it once for each engine. */
const compiled = new Map<string, object>();

function compile(base64: string): object {
  if (!compiled.has(base64)) compiled.set(base64, new webAssembly.Module(Buffer.from(base64, "base64")));
  return compiled.get(base64)!;
}

const isAtLeast = (version: string, major: number, minor: number): boolean => {
  const [ownMajor = 0, ownMinor = 0] = version.split(".").map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
};

function whyNot({ clientVersion = "", activeProvider }: ClientConfig, parts: Parts): string | undefined {
  const native = "Prisma's query engine is native code, which cannot run in a simulated process";
  if (!isAtLeast(clientVersion, 5, 11) || parts.base64() === false) return `${native}; use Prisma 5.11 or later`;
  if (activeProvider === "postgresql") return undefined;
  const other =
    activeProvider === "sqlite" ? ', or use a driver adapter with Prisma 7 or engineType = "client" (6.16 and later)' : "";
  return `${native}, and its replacement supports only PostgreSQL; set provider = "postgresql" in schema.prisma and run \`npx prisma generate\`${other}`;
}

/** The module "seedquake:prisma" of a process. */
export function makePrismaWrapper(proc: AppProcess): object {
  const adapterFor = (url: string, version: string, parts: Parts): object => {
    const load = <T>(part: () => T): T => {
      try {
        return part();
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
        const install = `npm install --save-dev --save-exact @prisma/adapter-pg@${version} pg`;
        const lack = "Prisma needs a driver adapter in place of its native engine, and it is not installed";
        return endRun(proc, `${classified("unsupported", lack)}; run: ${install}`);
      }
    };
    const address = new URL(url);
    const { connection_limit = 5, pool_timeout = 10, schema = "public" } = Object.fromEntries(address.searchParams);
    // The other parameters are Prisma's own or concern TLS.
    address.search = "";
    const options = {
      connectionString: address.href,
      max: Number(connection_limit),
      connectionTimeoutMillis: 1_000 * Number(pool_timeout),
      // Raw queries find their tables as they do with the native engine.
      ...(schema !== "public" && { options: `-c search_path="${schema}"` }),
    };
    const { PrismaPg } = load(parts.adapter);
    if (isAtLeast(version, 6, 6)) return new PrismaPg(options, { schema });
    // The native engine survives a broken connection, so an "error" event must not end the process.
    const ignore = (): void => {};
    const pool = new (load(parts.pg).Pool)(options).on("error", ignore).on("connect", (client) => client.on("error", ignore));
    return new PrismaPg(pool, { schema });
  };

  const wrap =
    (getClient: GetClient, parts: Parts): GetClient =>
    (config = {}) => {
      const { clientVersion = "", generator, inlineDatasources = {} } = config;
      const problem = whyNot(config, parts);
      // Apps also import error classes and enums, so only a client is refused.
      if (problem !== undefined)
        return class PrismaClient {
          constructor() {
            endRun(proc, classified("unsupported", problem!));
          }
        };
      const Client = getClient({
        ...config,
        generator: {
          ...generator,
          config: { ...generator?.config, engineType: "library" },
          previewFeatures: [...(generator?.previewFeatures ?? []), "driverAdapters"],
        },
        ...{
          // After `generate --no-engine` it is false, which would select Accelerate.
          copyEngine: true,
          engineWasm: { getRuntime: parts.glue, getQueryEngineWasmModule: async () => compile(parts.base64() as string) },
        },
      });
      return class PrismaClient extends Client {
        // Prisma refuses an address beside an adapter, so the adapter gets it.
        constructor({ datasources, datasourceUrl, ...options }: ClientOptions = {}) {
          const [name = "", source] = Object.entries(inlineDatasources)[0] ?? [];
          const { env } = proc.globals["process"] as NodeJS.Process;
          const { value, fromEnvVar = "" } = source?.url ?? {};
          const address = datasourceUrl ?? datasources?.[name]?.url ?? value ?? env[fromEnvVar];
          if (address === undefined && options.adapter === undefined)
            throw new Error(`Environment variable not found: ${fromEnvVar}.`);
          super({ ...options, adapter: options.adapter ?? adapterFor(address!, clientVersion, parts) });
        }
      };
    };
  return { wrap };
}
