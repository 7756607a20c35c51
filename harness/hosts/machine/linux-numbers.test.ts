import dns from "node:dns";
import fs from "node:fs";
import os from "node:os";
import { getSystemErrorMap } from "node:util";
import { expect, it } from "vitest";
import { dlopen, errno, fileConstants, lookupHints, signals, systemErrorName, systemErrors } from "./linux-numbers.ts";

const isReference = process.platform === "linux" && process.arch === "x64";

it.runIf(isReference)("has the numbers of Node.js itself (only on Linux with x86-64)", () => {
  expect({ errno, signals, dlopen }).toEqual({
    errno: os.constants.errno,
    signals: os.constants.signals,
    dlopen: os.constants.dlopen,
  });
  expect(fs.constants).toMatchObject(fileConstants);
  expect(dns).toMatchObject(lookupHints);
  expect(systemErrors).toEqual(getSystemErrorMap());
});

it("names the errors of Linux on any computer", () => {
  expect([-2, -11, -111, -112, -4095].map(systemErrorName)).toEqual(["ENOENT", "EAGAIN", "ECONNREFUSED", "EHOSTDOWN", "EOF"]);
});
