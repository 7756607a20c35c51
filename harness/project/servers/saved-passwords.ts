/**
 * Keeps a password that a scenario writes in `connect` or its requests out of its counterexamples. They have "{{secret:./scenario.yaml}}" in its place,
 * and read it from that file when they are loaded.
 */

import { resolve } from "node:path";
import { mapLeaves, type Place, secretsAt } from "../../hosts/apps/connect/steps.ts";
import { findPasswords } from "../../hosts/clients/connection-string.ts";
import { hasSecretParameter } from "../../hosts/clients/http/url.ts";
import type { HttpRequests } from "../../scenario/servers/http-requests.ts";
import type { WrittenConnect } from "../../scenario/servers/platform.ts";
import { canonical } from "../places.ts";
import { casesIn, findLeaf, findSource } from "../secret-references.ts";
import { UserModuleError } from "../user-bundle.ts";

interface Cut {
  readonly before: string;
  readonly password: string;
  readonly after: string;
}

/** Undefined if the string has no password, or only the names of variables. With several, the cut reaches from the first to the last. */
function cutPassword(written: string): Cut | undefined {
  const text = written.trim();
  const all = findPasswords(text);
  // The default of a variable may be a whole connection string.
  if (all === undefined)
    return hasSecretParameter(text) || /@|password|pwd/i.test(text.replace(/\$\{?\w+/g, ""))
      ? { before: "", password: written, after: "" }
      : undefined;
  const literal = all.filter((piece) => !/^(?:\$\w+|\$\{\w+\})?$/.test(piece.text));
  if (literal.length === 0) return undefined;
  const [start, end] = [literal[0]!.start, literal.at(-1)!.end];
  return { before: text.slice(0, start), password: text.slice(start, end), after: text.slice(end) };
}

/** The password that a scenario file writes in this string, or else the only one that it has. */
function findPassword(path: string, { before, after }: Omit<Cut, "password">): string | undefined {
  const all = casesIn(path).flatMap(({ data: { connect } }) => (typeof connect === "string" && cutPassword(connect)) || []);
  const same = all.filter((cut) => cut.before === before && cut.after === after);
  const [password, other] = new Set((same.length > 0 ? same : all).map((cut) => cut.password));
  return other === undefined ? password : undefined;
}

/** `text`: the value of `connect` at `place` in the scenario `file`. @throws UserModuleError */
export function readConnect(text: string, file: string, place: string): WrittenConnect {
  const [, before = "", path, after = ""] = /^(.*?)\{\{secret:(.+)\}\}(.*)$/s.exec(text) ?? [];
  if (path === undefined) {
    const cut = cutPassword(text);
    return {
      written: text,
      place,
      ...(cut && { password: { before: cut.before, after: cut.after, file: canonical(resolve(file)) } }),
    };
  }
  const source = findSource(file, path);
  const password = source && findPassword(source, { before, after });
  if (source === undefined || password === undefined) {
    const problem = source === undefined ? "there is no such file" : "its `connect` has no password, or several";
    throw new UserModuleError(
      `${place}: connect: the password is taken from ${path}, and ${problem}; write the password or a variable in place of {{secret:${path}}}`,
      "unknown-name",
    );
  }
  return { written: before + password + after, place, password: { before, after, file: canonical(source) } };
}

/** Like `readConnect`, for the keys `setup`, `login`, `write`, `read` and `headers`. @throws UserModuleError */
export function readRequests(written: HttpRequests, file: string, place: string): Partial<WrittenConnect> {
  const secretPlaces: Place[] = [];
  let secretsFile = resolve(file);
  const requests = mapLeaves(written, (leaf, at) => {
    const path = /^\{\{secret:(.+)\}\}$/s.exec(String(leaf))?.[1];
    const isLiteral = (secret: string): boolean => !/^(?:\$\w+|\$\{\w+\})?$/.test(secret);
    if (path !== undefined || secretsAt(at, String(leaf)).some(isLiteral)) secretPlaces.push(at);
    if (path === undefined) return leaf;
    const source = findSource(file, path);
    const secret = source && findLeaf({ file: source }, at);
    if (source === undefined || secret === undefined) {
      const problem = source === undefined ? "there is no such file" : "that has no such key, or several values for it";
      throw new UserModuleError(
        `${place}: ${at.join(".")} is taken from ${path}, and ${problem}; write the value or a variable in place of {{secret:${path}}}`,
        "unknown-name",
      );
    }
    secretsFile = source;
    return secret;
  });
  return { requests, ...(secretPlaces.length > 0 && { secretPlaces, secretsFile: canonical(secretsFile) }) };
}
