/** The registers of a thread as GDB numbers them. See "i386 Features" in its manual. */

import { words } from "../../syscalls/abi/structures.ts";
import { registerBytes, registerNames } from "../stub/protocol.ts";

interface Register {
  readonly name: string;
  readonly bytes: number;
  readonly type: string;
  /** Where it is in a context, and with how many bytes. Absent if no context has it. */
  readonly place?: { readonly at: number; readonly bytes: number };
}

/** Offsets in the FXSAVE area. */
const fxsave = { fctrl: 0, fstat: 2, tags: 4, fop: 6, fioff: 8, fiseg: 12, fooff: 16, foseg: 20, mxcsr: 24, st: 32, xmm: 160 };

function general(name: string, type = "int64"): Register {
  return { name, bytes: 8, type, place: { at: 8 * registerNames.indexOf(name), bytes: 8 } };
}
function control(name: keyof typeof fxsave, storedBytes: number): Register {
  return { name, bytes: 4, type: "int", place: { at: registerBytes + fxsave[name], bytes: storedBytes } };
}
function series(prefix: "st" | "xmm", count: number, bytes: number, type: string): Register[] {
  const first = registerBytes + fxsave[prefix];
  return Array.from({ length: count }, (_, i) => ({ name: `${prefix}${i}`, bytes, type, place: { at: first + 16 * i, bytes } }));
}
function unstored(name: string, bytes: number): Register {
  return { name, bytes, type: "int" };
}

const features: Readonly<Record<string, readonly Register[]>> = {
  core: [
    ...["rax", "rbx", "rcx", "rdx", "rsi", "rdi"].map((name) => general(name)),
    general("rbp", "data_ptr"),
    general("rsp", "data_ptr"),
    ...["r8", "r9", "r10", "r11", "r12", "r13", "r14", "r15"].map((name) => general(name)),
    general("rip", "code_ptr"),
    { name: "eflags", bytes: 4, type: "int32", place: { at: 8 * registerNames.indexOf("flags"), bytes: 4 } },
    ...["cs", "ss", "ds", "es", "fs", "gs"].map((name) => unstored(name, 4)),
    ...series("st", 8, 10, "i387_ext"),
    control("fctrl", 2),
    control("fstat", 2),
    unstored("ftag", 4),
    control("fiseg", 4),
    control("fioff", 4),
    control("foseg", 4),
    control("fooff", 4),
    control("fop", 2),
  ],
  sse: [...series("xmm", 16, 16, "vec128"), control("mxcsr", 4)],
  linux: [unstored("orig_rax", 8)],
  segments: [unstored("fs_base", 8), unstored("gs_base", 8)],
};
const all = Object.values(features).flat();

const vectorType =
  '<vector id="v4f" type="ieee_single" count="4"/><vector id="v2d" type="ieee_double" count="2"/>' +
  '<union id="vec128"><field name="v4_float" type="v4f"/><field name="v2_double" type="v2d"/><field name="uint128" type="uint128"/></union>';

/** The file target.xml. */
export function targetDescription(): string {
  const parts = Object.entries(features).map(([feature, registers]) => {
    const elements = registers.map(({ name, bytes, type }) => `<reg name="${name}" bitsize="${8 * bytes}" type="${type}"/>`);
    return `<feature name="org.gnu.gdb.i386.${feature}">${feature === "sse" ? vectorType : ""}${elements.join("")}</feature>`;
  });
  return `<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi>${parts.join("")}</target>`;
}

/** The response to `g`. `context`: see `getContext` of Stub. `fs`: the base of thread-local storage. */
export function encodeRegisters(context: Buffer, fs: number): string {
  const others: Readonly<Record<string, number>> = { cs: 0x33, ss: 0x2b, ftag: 0xffff, orig_rax: -1, fs_base: fs };
  const values = all.map(({ name, bytes, place }) => {
    const value = place === undefined ? words(others[name] ?? 0) : context.subarray(place.at, place.at + place.bytes);
    return Buffer.concat([value], bytes);
  });
  return Buffer.concat(values).toString("hex");
}

/** Splits the argument of `G` into the value of each register, by its number. */
export function decodeRegisters(bytes: Buffer): Map<number, Buffer> {
  const values = new Map<number, Buffer>();
  let at = 0;
  for (const [number, register] of all.entries()) {
    values.set(number, bytes.subarray(at, at + register.bytes));
    at += register.bytes;
  }
  return values;
}

/** A copy of the context with these values. Registers that no context has stay as they are. Undefined for a wrong number or size. */
export function withRegisters(context: Buffer, values: ReadonlyMap<number, Buffer>): Buffer | undefined {
  const changed = Buffer.from(context);
  for (const [number, value] of values) {
    const register = all[number];
    if (register?.bytes !== value.length) return undefined;
    if (register.place !== undefined) value.copy(changed, register.place.at, 0, register.place.bytes);
  }
  return changed;
}
