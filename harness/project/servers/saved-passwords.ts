/**
 * Keeps a password that a scenario writes in `connect` or its requests out of its counterexamples. They have "{{secret:./scenario.yaml}}" in its place,
 * and read it from that file when they are loaded.
 */

import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { CodedError } from "../../codes.ts";
import { mapLeaves, type Place, secretsAt } from "../../hosts/apps/connect/steps.ts";
import { findPasswords } from "../../hosts/clients/connection-string.ts";
import { hasSecretParameter } from "../../hosts/clients/http/url.ts";
import { variants } from "../../scenario/cases.ts";
import type { HttpRequests } from "../../scenario/servers/http-requests.ts";
import type { WrittenConnect } from "../../scenario/servers/platform.ts";
import { readYaml } from "../../scenario/text/yaml.ts";
import { canonical, placesOf } from "../places.ts";

/** The message begins with the place. */
export class PasswordError extends CodedError {}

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

function casesIn(path: string): ReturnType<typeof variants> {
  const yaml = readYaml(readFileSync(path, "utf8"));
  return variants(Object("data" in yaml ? yaml.data : {}), () => {});
}

const findSource = (file: string, path: string): string | undefined =>
  placesOf(file, path).find((one) => statSync(one, { throwIfNoEntry: false })?.isFile());

/** The password that a scenario file writes in this string, or else the only one that it has. */
function findPassword(path: string, { before, after }: Omit<Cut, "password">): string | undefined {
  const all = casesIn(path).flatMap(({ data: { connect } }) => (typeof connect === "string" && cutPassword(connect)) || []);
  const same = all.filter((cut) => cut.before === before && cut.after === after);
  const [password, other] = new Set((same.length > 0 ? same : all).map((cut) => cut.password));
  return other === undefined ? password : undefined;
}

/** `text`: the value of `connect` at `place` in the scenario `file`. @throws PasswordError */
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
    throw new PasswordError(
      `${place}: connect: the password is taken from ${path}, and ${problem}; write the password or a variable in place of {{secret:${path}}}`,
      "unknown-name",
    );
  }
  return { written: before + password + after, place, password: { before, after, file: canonical(source) } };
}

/** Returns the only text or number that the cases of a scenario file have at this place. */
function findLeaf(path: string, at: Place): unknown {
  const all = casesIn(path).map(({ data }) => at.reduce((inner: unknown, key) => Object(inner)[key], data));
  const [leaf, other] = new Set(all.filter((one) => typeof one === "string" || typeof one === "number"));
  return other === undefined ? leaf : undefined;
}

/** Like `readConnect`, for the keys `setup`, `login`, `write`, `read` and `headers`. @throws PasswordError */
export function readRequests(written: HttpRequests, file: string, place: string): Partial<WrittenConnect> {
  const secretPlaces: Place[] = [];
  let secretsFile = resolve(file);
  const requests = mapLeaves(written, (leaf, at) => {
    const path = /^\{\{secret:(.+)\}\}$/s.exec(String(leaf))?.[1];
    const isLiteral = (secret: string): boolean => !/^(?:\$\w+|\$\{\w+\})?$/.test(secret);
    if (path !== undefined || secretsAt(at, String(leaf)).some(isLiteral)) secretPlaces.push(at);
    if (path === undefined) return leaf;
    const source = findSource(file, path);
    const secret = source && findLeaf(source, at);
    if (source === undefined || secret === undefined) {
      const problem = source === undefined ? "there is no such file" : "that has no such key, or several values for it";
      throw new PasswordError(
        `${place}: ${at.join(".")} is taken from ${path}, and ${problem}; write the value or a variable in place of {{secret:${path}}}`,
        "unknown-name",
      );
    }
    secretsFile = source;
    return secret;
  });
  return { requests, ...(secretPlaces.length > 0 && { secretPlaces, secretsFile: canonical(secretsFile) }) };
}
