/**
 * A page's `import * as wasm from "./code.wasm"`, which packages built with wasm-bindgen have for bundlers. The file becomes an ES module
 * that imports what the WebAssembly module imports, and exports the members of a new instance.
 */

import { createHash } from "node:crypto";
import { webAssembly } from "../builtins/webassembly.ts";

/** Compiling can take longer than a run, so each thread does it once for each file. */
const compiled = new Map<string, object>();

/** The module "seedquake:wasm", which the text from `wasmAsModule` calls. */
export function makeWasmLoader(): object {
  return {
    instantiate(hash: string, base64: string, imports: object): object {
      if (!compiled.has(hash)) compiled.set(hash, new webAssembly.Module(Buffer.from(base64, "base64")));
      return new webAssembly.Instance(compiled.get(hash)!, imports).exports;
    },
  };
}

/** The text of the ES module that stands for a WebAssembly file. Undefined if the bytes are not valid WebAssembly. */
export function wasmAsModule(bytes: Buffer): string | undefined {
  if (!webAssembly.validate(bytes)) return undefined;
  const { Module } = webAssembly;
  const module = new Module(bytes);
  const imported = [...new Set(Module.imports(module).map((one) => JSON.stringify(one.module)))];
  const imports = imported.map((name, index) => `${name}: imported${index}`).join(", ");
  const hash = createHash("sha256").update(bytes).digest("hex");
  return [
    'import loader from "seedquake:wasm";',
    ...imported.map((name, index) => `import * as imported${index} from ${name};`),
    `const members = loader.instantiate("${hash}", "${bytes.toString("base64")}", { ${imports} });`,
    ...Module.exports(module)
      .map((one) => JSON.stringify(one.name))
      .map((name, index) => `const member${index} = members[${name}]; export { member${index} as ${name} };`),
  ].join("\n");
}
