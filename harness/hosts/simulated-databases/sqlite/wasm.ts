/**
 * SQLite's own WebAssembly build. It is compiled once in a thread, and each process gets an instance with a memory of its own. The
 * package's JavaScript is not used: it starts asynchronously, and reads the real clock.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { endRun } from "../../nodejs/builtins/refused.ts";
import { describeMissingEngine, findEngine } from "../engine-package.ts";

/** The layouts of structs in this folder hold for this build. */
export const enginePackage = { name: "@sqlite.org/sqlite-wasm", version: "3.55.0-build1", alias: "seedquake-sqlite" } as const;

/** An address in the instance's memory, or an index in its table of functions. 0 is NULL. */
export type Pointer = number;

type Calls<Names extends string, Result> = Readonly<Record<`sqlite3_${Names}`, (...args: (number | bigint)[]) => Result>>;

/** The functions of SQLite's C interface that are used here. */
export type CApi = Calls<
  | "initialize"
  | "vfs_register"
  | "randomness"
  | "malloc"
  | "free"
  | "libversion"
  | "libversion_number"
  | "sourceid"
  | "_wasm_enum_json"
  | "_wasm_db_config_ip"
  | "open_v2"
  | "close_v2"
  | "exec"
  | "limit"
  | "busy_timeout"
  | "set_authorizer"
  | "update_hook"
  | "errmsg"
  | "errstr"
  | "extended_errcode"
  | "get_autocommit"
  | "changes"
  | "total_changes"
  | "db_filename"
  | "serialize"
  | "deserialize"
  | "prepare_v2"
  | "next_stmt"
  | "step"
  | "reset"
  | "finalize"
  | "sql"
  | "expanded_sql"
  | "stmt_readonly"
  | "clear_bindings"
  | "user_data"
  | "aggregate_context"
  | "create_function_v2"
  | "create_window_function"
  | `backup_${"init" | "step" | "finish" | "remaining" | "pagecount"}`
  | `bind_${"null" | "int64" | "double" | "text" | "blob" | "parameter_count" | "parameter_name" | "parameter_index"}`
  | `column_${"count" | "value" | "name" | "decltype" | "origin_name" | "table_name" | "database_name"}`
  | `value_${"type" | "double" | "text" | "blob" | "bytes"}`
  | `result_${"null" | "int64" | "double" | "text" | "blob" | "error"}`,
  number
> &
  Calls<"value_int64" | "last_insert_rowid", bigint>;

/** A function that C may call. Its parameters are written with "i" for 32 bits and "j" for 64; a leading "v" means that it returns nothing. */
export type Callback = readonly [signature: string, call: (...args: never[]) => unknown];

interface Memory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}
interface Table {
  grow(count: number): number;
  set(index: number, call: unknown): void;
}
interface Api {
  readonly Memory: new (size: { initial: number; maximum: number }) => Memory;
  readonly Module: { new (bytes: Uint8Array): object; imports(module: object): { module: string; name: string }[] };
  readonly Instance: new (module: object, imports: object) => { readonly exports: Record<string, unknown> };
}
const { Memory, Module, Instance } = Reflect.get(globalThis, "WebAssembly") as Api;

const pageBytes = 65_536;
const enosys = 52;
let compiled: object | undefined;

function compile(proc: AppProcess): object {
  const [folder] = findEngine(enginePackage, [fileURLToPath(new URL(".", import.meta.url)), process.cwd()]);
  if (folder === undefined)
    return endRun(proc, `SQLite in a simulated process ${describeMissingEngine(enginePackage, process.cwd())}`);
  // A package can refer to itself by its own name, whatever its folder is called.
  return new Module(readFileSync(createRequire(join(folder, "any.js")).resolve(`${enginePackage.name}/sqlite3.wasm`)));
}

export class Wasm {
  readonly c: CApi;
  /** Room for the results that C writes through pointers. */
  readonly scratch: Pointer;
  private readonly memory = new Memory({ initial: 128, maximum: 32_768 });
  private readonly table: Table;
  private view = Buffer.from(this.memory.buffer);

  constructor(proc: AppProcess) {
    compiled ??= compile(proc);
    // Only SQLite's Unix file layer makes system calls, and ours takes its place.
    const system: Record<string, unknown> = Object.fromEntries(Module.imports(compiled).map(({ name }) => [name, () => enosys]));
    Object.assign(system, this.libraryCalls(), { memory: this.memory });
    const { exports } = new Instance(compiled, { env: system, wasi_snapshot_preview1: system });
    this.c = exports as CApi;
    this.table = exports["__indirect_function_table"] as Table;
    (exports["__wasm_call_ctors"] as () => void)();
    this.c.sqlite3_initialize();
    this.scratch = this.allocate(16);
  }

  /** What the C library asks of its surroundings: memory, an empty environment, and the time zone, which is UTC. */
  private libraryCalls(): object {
    return {
      emscripten_resize_heap: (bytes: number) => {
        const pages = this.memory.buffer.byteLength / pageBytes;
        try {
          this.memory.grow(Math.max(Math.ceil((bytes >>> 0) / pageBytes) - pages, pages >> 2));
        } catch {
          return 0;
        }
        this.view = Buffer.from(this.memory.buffer);
        return 1;
      },
      environ_sizes_get: (count: Pointer, size: Pointer) => this.put(count, 0) + this.put(size, 0),
      environ_get: () => 0,
      _tzset_js: () => {},
      _localtime_js: (seconds: bigint, fields: Pointer) => {
        const at = new Date(Number(seconds) * 1_000);
        const time = [at.getUTCSeconds(), at.getUTCMinutes(), at.getUTCHours()];
        return this.put(fields, ...time, at.getUTCDate(), at.getUTCMonth(), at.getUTCFullYear() - 1900, at.getUTCDay());
      },
    };
  }

  /** A view of the memory, valid until the next call of C. */
  bytes(at: Pointer, length: number): Buffer {
    return this.view.subarray(at, at + length);
  }

  /** A copy with an ArrayBuffer of its own. Programs read `.buffer`, and Node's pool would show them the bytes of earlier runs. */
  buffer(at: Pointer, length: number): Buffer {
    return Buffer.from(this.memory.buffer.slice(at, at + length));
  }

  get(at: Pointer): number {
    return this.view.readInt32LE(at);
  }

  /** Writes numbers of 32 bits. Returns 0, which is SQLITE_OK. */
  put(at: Pointer, ...numbers: readonly number[]): 0 {
    for (const [i, number] of numbers.entries()) this.view.writeInt32LE(number, at + 4 * i);
    return 0;
  }

  /** A string that ends with a zero byte. */
  text(at: Pointer): string {
    return at === 0 ? "" : this.view.toString("utf8", at, this.view.indexOf(0, at));
  }

  /** Zeroed memory, which `sqlite3_free` takes back. */
  allocate(length: number): Pointer {
    const at = this.c.sqlite3_malloc(length);
    if (at === 0) throw new RangeError("Out of memory");
    this.view.fill(0, at, at + length);
    return at;
  }

  /** Copies data into new memory, with a zero byte behind it. */
  copy(data: string | Uint8Array): readonly [at: Pointer, length: number] {
    const bytes = typeof data === "string" ? Buffer.from(data) : data;
    const at = this.allocate(bytes.length + 1);
    this.view.set(bytes, at);
    return [at, bytes.length];
  }

  /** Lends C a copy of the data while `use` runs. */
  lend<T>(data: string | Uint8Array, use: (at: Pointer, length: number) => T): T {
    const [at, length] = this.copy(data);
    try {
      return use(at, length);
    } finally {
      this.c.sqlite3_free(at);
    }
  }

  /** Makes function pointers. A callback must not throw, as C would not release its locks. */
  pointersTo(callbacks: readonly Callback[]): Pointer[] {
    const calls = Object.fromEntries(callbacks.map(([, call], i) => [i, call]));
    const { exports } = new Instance(relayFor(callbacks.map(([signature]) => signature)), { "": calls });
    const first = this.table.grow(callbacks.length);
    return callbacks.map((_, i) => {
      this.table.set(first + i, exports[i]);
      return first + i;
    });
  }
}

const relays = new Map<string, object>();

/** A table holds only functions of WebAssembly. This module imports JavaScript functions and exports them again, which converts them. */
function relayFor(signatures: readonly string[]): object {
  const known = relays.get(signatures.join());
  if (known !== undefined) return known;
  const number = (n: number): number[] => (n < 128 ? [n] : [(n & 127) | 128, ...number(n >> 7)]);
  const sized = (bytes: readonly number[]): number[] => [...number(bytes.length), ...bytes];
  const section = (id: number, entry: (i: number) => number[]): number[] => [
    id,
    ...sized([...number(signatures.length), ...signatures.flatMap((_, i) => entry(i))]),
  ];
  const name = (i: number): number[] => sized([...Buffer.from(String(i))]);
  const [i32, i64, functionType] = [0x7f, 0x7e, 0x60];
  const type = (i: number): number[] => {
    const parameters = [...signatures[i]!.replace("v", "")].map((letter) => (letter === "j" ? i64 : i32));
    return [functionType, ...sized(parameters), ...sized(signatures[i]!.startsWith("v") ? [] : [i32])];
  };
  const [types, imports, exports] = [
    section(1, type),
    section(2, (i) => [0, ...name(i), 0, ...number(i)]),
    section(7, (i) => [...name(i), 0, ...number(i)]),
  ];
  const module = new Module(Uint8Array.from([...Buffer.from("\0asm\x01\0\0\0"), ...types, ...imports, ...exports]));
  relays.set(signatures.join(), module);
  return module;
}
