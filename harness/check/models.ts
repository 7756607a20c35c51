/** The sequential models of registers: what a single correct copy would return. */

import { json } from "../text/data.ts";
import type { Model } from "./model.ts";

/** A value that a register can hold; null is the initial value, and means that the value is missing. */
export type Scalar = number | string | null;

export type RegisterInput = { readonly f: "read" } | { readonly f: "write"; readonly value: Scalar };
export type CasRegisterInput = RegisterInput | { readonly f: "cas"; readonly from: Scalar; readonly to: Scalar };
export type KeyValueInput = CasRegisterInput & { readonly key: string };

/** A register: `read` returns the value last written, null before the first write. The response to a `write` is ignored. */
export const register: Model<Scalar, RegisterInput, unknown> = {
  name: "register",
  init: null,
  step: stepRegister,
  readOnly: isReadOnly,
  needs,
  sets,
  describe: (input, output) => describeRegisterOperation(input, output, ""),
};

/**
 * A register with compare-and-set: `cas` returns true when it found `from` and wrote `to`, false when it found another
 * value. A false response is an observation that must be correct; a cas that certainly did nothing at all is a `fail`.
 */
export const casRegister: Model<Scalar, CasRegisterInput, unknown> = {
  name: "cas-register",
  init: null,
  step: stepRegister,
  readOnly: isReadOnly,
  needs,
  sets,
  describe: (input, output) => describeRegisterOperation(input, output, ""),
};

/** Any number of independent cas registers, by key. */
export const keyValue: Model<Scalar, KeyValueInput, unknown> = {
  name: "key-value",
  init: null,
  step: stepRegister,
  partition: (input) => input.key,
  readOnly: isReadOnly,
  needs,
  sets,
  describe: (input, output) => describeRegisterOperation(input, output, ` ${input.key}`),
};

function stepRegister(state: Scalar, input: CasRegisterInput, output: unknown): Scalar | undefined {
  switch (input.f) {
    case "read":
      return output === undefined || output === state ? state : undefined;
    case "write":
      return input.value;
    case "cas": {
      const equal = state === input.from;
      if (output !== undefined && output !== equal) return undefined;
      return equal ? input.to : state;
    }
  }
}

function isReadOnly(input: CasRegisterInput, output?: unknown): boolean {
  return input.f === "read" || (input.f === "cas" && output === false);
}

function needs(input: CasRegisterInput, output: unknown): Scalar | undefined {
  if (input.f === "cas") return output === true ? input.from : undefined;
  return input.f === "read" && isScalar(output) ? output : undefined;
}

function sets(input: CasRegisterInput): Scalar | undefined {
  return input.f === "write" ? input.value : input.f === "cas" ? input.to : undefined;
}

function isScalar(output: unknown): output is Scalar {
  return output === null || typeof output === "number" || typeof output === "string";
}

/** `where` is a key with a space before it, or nothing. */
function describeRegisterOperation(input: CasRegisterInput, output: unknown, where: string): string {
  const resultText = output === undefined ? "?" : json(output);
  switch (input.f) {
    case "read":
      return `read${where} -> ${resultText}`;
    case "write":
      return where === "" ? `write ${formatScalar(input.value)}` : `write${where} = ${formatScalar(input.value)}`;
    case "cas":
      return `cas${where} ${formatScalar(input.from)} to ${formatScalar(input.to)} -> ${resultText}`;
  }
}

function formatScalar(scalar: Scalar): string {
  return json(scalar);
}
