/** Compiles WebAssembly synchronously, because Node's asynchronous compilation uses other threads. */

import { types } from "node:util";
import { setFlagsFromString } from "node:v8";

interface Api {
  readonly Module: {
    new (bytes: unknown): object;
    exports(module: object): { name: string; kind: string }[];
    imports(module: object): { module: string }[];
  };
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  readonly Instance: new (module: object, imports?: object) => { readonly exports: object };
  validate(bytes: unknown): boolean;
  compile(bytes: unknown): Promise<object>;
  instantiate(source: unknown, imports?: object): Promise<object>;
  compileStreaming(source: unknown): Promise<object>;
  instantiateStreaming(source: unknown, imports?: object): Promise<object>;
}

export const webAssembly = Reflect.get(globalThis, "WebAssembly") as Api;

/** A program may generate new code in every run, so only this many modules are kept. */
const maxModules = 32;
/** The most recently used comes last. */
const modules: { readonly bytes: Buffer; readonly module: object }[] = [];

/**
 * Each start of a program with a large module allocates a memory of many MB. By default, V8 collects the whole heap after each 64 MB
 * of such memory, which is after every few starts. With these flags, it waits until the heap and that memory have doubled.
 */
export const collectorFlags = [
  "--external-memory-accounted-in-global-limit",
  "--external-memory-max-growing-factor=2",
  "--heap-growing-percent=100",
];
/** A smaller module, such as an HTTP parser, needs little memory. */
const minLargeBytes = 500_000;

/** Compiling can take longer than a run, and a module has no state. So a thread compiles equal bytes once. */
function compileOnce(source: unknown): object {
  const view = types.isArrayBuffer(source) ? new Uint8Array(source) : source;
  // The constructor throws the TypeError.
  if (!ArrayBuffer.isView(view)) return new webAssembly.Module(source);
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const index = modules.findIndex((known) => known.bytes.equals(bytes));
  if (index < 0 && bytes.length >= minLargeBytes) for (const flag of collectorFlags) setFlagsFromString(flag);
  const entry = index < 0 ? { module: new webAssembly.Module(bytes), bytes: Buffer.from(bytes) } : modules.splice(index, 1)[0]!;
  if (modules.push(entry) > maxModules) modules.shift();
  return entry.module;
}

/** @throws TypeError, with Chromium's message. Emscripten and wasm-bindgen catch it, and try again without streaming. */
async function bytesOfResponse(source: unknown): Promise<ArrayBuffer> {
  const response: unknown = await source;
  const fail = (reason: string): never => {
    throw new TypeError(`Failed to execute 'compile' on 'WebAssembly': ${reason}`);
  };
  if (!(response instanceof Response))
    return fail("An argument must be provided, which must be a Response or Promise<Response> object");
  if (!response.ok) fail("HTTP status code is not ok");
  if (response.headers.get("content-type")?.toLowerCase() !== "application/wasm")
    fail("Incorrect response MIME type. Expected 'application/wasm'.");
  return response.arrayBuffer();
}

type Compilers = Pick<Api, "compile" | "instantiate" | "compileStreaming" | "instantiateStreaming">;

/** The asynchronous functions for hosted programs. `isHosted`: whether the caller is such a program. */
export function compileHere(isHosted: () => boolean): Compilers {
  const { Module, Instance, compile, instantiate, compileStreaming, instantiateStreaming } = webAssembly;
  const withInstance = (module: object, imports?: object): object => ({ module, instance: new Instance(module, imports) });
  return {
    compile: async (bytes) => (isHosted() ? compileOnce(bytes) : compile(bytes)),
    async instantiate(source, imports) {
      if (!isHosted()) return instantiate(source, imports);
      return source instanceof Module ? new Instance(source, imports) : withInstance(compileOnce(source), imports);
    },
    compileStreaming: async (source) => (isHosted() ? compileOnce(await bytesOfResponse(source)) : compileStreaming(source)),
    instantiateStreaming: async (source, imports) =>
      isHosted() ? withInstance(compileOnce(await bytesOfResponse(source)), imports) : instantiateStreaming(source, imports),
  };
}
