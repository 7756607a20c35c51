/** Compiles the stub. Its executable is in the repository, so users need no compiler. */

import { execFileSync } from "node:child_process";
import { stubAddress } from "./protocol.ts";

/** Other compilers make other bytes. This is conda-forge's GCC 16.2. */
export const stubCompiler = /\(conda-forge gcc 16\.2\.0-/;

const flags = [
  ...["-std=gnu23", "-O2", "-Wall", "-Werror", "-static", "-nostdlib", "-ffreestanding", "-fpie", "-no-pie", "-s", "-fno-ident"],
  ...[
    "-fno-stack-protector",
    "-fcf-protection=none",
    "-mgeneral-regs-only",
    "-fno-asynchronous-unwind-tables",
    "-fno-jump-tables",
  ],
];

/** @throws if gcc is missing or fails */
export function compileStub(source: string, executable: string): void {
  const linking = `-Wl,-Ttext-segment=0x${stubAddress.toString(16)},--build-id=none,-z,noseparate-code,-z,noexecstack,--no-relax`;
  execFileSync("gcc", [...flags, linking, source, "-o", executable], { stdio: ["ignore", "inherit", "inherit"] });
}

const libraryFlags = [
  ...["-std=gnu23", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", "-nostdlib", "-s", "-fno-ident", "-fno-stack-protector"],
  "-Wl,-soname,libvoidstar.so,--build-id=none,-z,noseparate-code,-z,noexecstack",
];

/** Compiles the stand-in for the library of the SDKs. @throws if gcc is missing or fails */
export function compileStandIn(source: string, library: string): void {
  execFileSync("gcc", [...libraryFlags, source, "-o", library], { stdio: ["ignore", "inherit", "inherit"] });
}

/** Compiles a program that needs no library. @throws if gcc is missing or fails */
export function compileProgram(source: string, executable: string): void {
  const linking = "-Wl,--build-id=none,-z,noseparate-code,-z,noexecstack";
  execFileSync("gcc", [...flags, linking, source, "-o", executable], { stdio: ["ignore", "inherit", "inherit"] });
}
