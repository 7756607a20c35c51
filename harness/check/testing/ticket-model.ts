/**
 * A model in many files, with what Node's versions and bundlers treat differently: TypeScript that has to be compiled, CommonJS packages that
 * need builtins, data beside the sources. It hands out tickets 1, 2, 3 ...
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const files: Readonly<Record<string, string>> = {
  "package.json": '{ "type": "module" }',
  "node_modules/legacy/package.json": '{ "name": "legacy", "main": "index.js" }',
  "node_modules/legacy/index.js": `
const { join } = require("path");
const fs = require("node:fs");
exports.step = JSON.parse(fs.readFileSync(join(__dirname, "step.json"), "utf8")).step;`,
  "node_modules/legacy/step.json": '{ "step": 1 }',
  "node_modules/modern/package.json":
    '{ "name": "modern", "type": "module", "exports": { "node": "./node.js", "default": "./other.js" } }',
  "node_modules/modern/node.js": "export const zero = 0;",
  "node_modules/modern/other.js": "export const zero = 1000;",
  "lib/index.ts": `
import data from "../data.json";
export interface Ticket { readonly f: string }
export enum Kind { Take = "take" }
export const enum Small { One = 1 }
export namespace Util { export const zero = 0; }
export const fromJson: number = data.zero;`,
  "data.json": '{ "zero": 0 }',
  "late.ts": "export const late: number = 0;",
  "model.ts": `
import { readFileSync } from "fs";
import { step } from "legacy";
import { zero } from "modern";
import type { Model } from "seedquake";
import { Kind, Small, Ticket, Util, fromJson } from "./lib";
import data from "./data.json" with { type: "json" };
const beside = JSON.parse(readFileSync(new URL("./data.json", import.meta.url), "utf8")).zero as number;
const inFolder = JSON.parse(readFileSync(import.meta.dirname + "/data.json", "utf8")).zero as number;
const { late } = await import("./late");
class Tickets implements Model<number, Ticket, number> {
  readonly name = "tickets";
  constructor(readonly init: number) {}
  step(last: number, input: Ticket, answer?: number): number | undefined {
    if (input.f !== Kind.Take) return undefined;
    return answer === undefined || answer === last + step * Small.One ? last + step : undefined;
  }
}
export default new Tickets(zero + Util.zero + fromJson + data.zero + beside + inFolder + late);`,
  "model.cjs": `
const { format } = require("util");
module.exports = { name: format("%s", "tickets"), init: 0, step: (last, _, answer) => (answer === undefined || answer === last + 1 ? last + 1 : undefined) };`,
  "model.cts": `
import path = require("path");
const model = { name: path.basename("/tickets"), init: 0, step: (last: number, _: unknown, answer?: number) => (answer === undefined || answer === last + 1 ? last + 1 : undefined) };
export = model;`,
};

/** The files that export the model. */
export const ticketModels = ["model.ts", "model.cjs", "model.cts"] as const;

export function writeTicketModels(folder: string): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Tickets that were answered one after the other, as JSON Lines. */
export function ticketHistory(...responses: readonly number[]): string {
  const event = (type: string, value: unknown): string => `${JSON.stringify({ process: 0, type, f: "take", value })}\n`;
  return responses.map((response) => event("invoke", null) + event("ok", response)).join("");
}
