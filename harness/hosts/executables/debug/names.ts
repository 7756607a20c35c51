/** How stories name the functions and source files of C, C++ and Rust. */

import { basename } from "node:path/posix";
import type { SourceFrame } from "./binutils.ts";

/** Where compilers and package managers keep the sources of standard libraries and dependencies. */
const foreignFolders =
  /^\/usr\/(?:local\/)?(?:include|lib)|^\/rustc?\/|^library\/|\/include\/c\+\+\/|\/sysdeps\/|\/lib\/(?:gcc|clang|rustlib)\/|\/registry\/src\/|\/git\/checkouts\/|\/(?:_deps|vcpkg_installed|\.conan2?)\//;

/** Whether it is in the source of the program itself. */
export const isOwnFrame = ({ file }: SourceFrame): boolean => file !== "" && !foreignFolders.test(file);

const runtimeFiles = /\/(?:ld|lib(?:c|m|dl|rt|pthread|gcc_s|stdc\+\+|c\+\+(?:abi)?|unwind))[-.][^/]*$/;
const runtimeSources = /^\/rustc?\/|^library\/|\/include\/c\+\+\/|\/sysdeps\/|\/lib\/(?:gcc|clang|rustlib)\//;
/** For a runtime that is linked statically. Names that begin with an underscore are reserved for it. */
const runtimeNames = /^(?:std|core|alloc|panic_\w+)::|^_|^(?:abort|raise|gsignal|pthread_kill|start_thread|clone3?|rust_\w+)$/;

/** Whether a function belongs to the standard library of C, C++ or Rust. `path`: that of its executable or shared library. */
export function isOfRuntime(path: string, name: string, sourceFile: string): boolean {
  return runtimeFiles.test(path) || runtimeSources.test(sourceFile) || runtimeNames.test(name);
}

/** "src/store/log.rs:88" or "log.c:88", wherever the program was built. */
export function lineOf({ file, line }: SourceFrame): string {
  return `${/^(?:.*\/)?(src\/.+)$/.exec(file)?.[1] ?? basename(file)}:${line}`;
}

/** A demangled name without its parameters, type arguments, result type and hashes. */
export function plainName(demangled: string): string {
  let name = demangled
    .replace(/::h[0-9a-f]{16}\b.*$|\[(?:[0-9a-f]+|abi:\w+|clone [^\]]*)\]|\(anonymous namespace\)::/g, "")
    .replace(/\boperator(?:\(\)|[-+*/<>=!&|^%]+| [^(]+)/g, "operator")
    .replaceAll("->", "");
  // Rust writes the type of a method as <Type> or <Type as Trait>.
  const selfType = /^<([\w:]+)/.exec(name)?.[1] ?? "";
  for (let before = ""; before !== name;) {
    before = name;
    name = name.replace(/<[^<>]*>|\([^()]*\)(?: const)?/g, "");
  }
  const last = name.trim().split(" ").at(-1)!;
  return (selfType + last).replace(/:{3,}/g, "::").replace(/^::|::$/g, "") || demangled;
}
