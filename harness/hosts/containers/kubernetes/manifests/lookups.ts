/** Lets `lookup` find the installed Secrets and ConfigMaps without an API server, in a copy of the chart. */

import { gunzipSync } from "node:zlib";
import { ImageError } from "../../../images/error.ts";
import type { StartFiles } from "../../../machine/disk/image.ts";
import type { Fields } from "./documents.ts";

const helper = "seedquake.lookup";
const quoted = /"(?:[^"\\]|\\.)*"|`[^`]*`|'(?:[^'\\]|\\.)'/.source;
const action = new RegExp(String.raw`\{\{-? ?/\*.*?\*/|\{\{(?:${quoted}|[^"'\x60])*?\}\}`, "gs");
const token = new RegExp(String.raw`${quoted}|[\w.$]+|[()|]|(?:\s-)?\}\}`, "gs");

/** Each `lookup A B C D` becomes a pipeline that passes the list of its arguments to the helper. */
function redirectLookups(template: string): string {
  return template.replace(action, (text) => {
    if (text.endsWith("*/")) return text;
    // For each level of parentheses, it says whether the present command is a lookup.
    const isOpen = [false];
    return text.replace(token, (word) => {
      if (word === "lookup") {
        isOpen[isOpen.length - 1] = true;
        return "list";
      }
      if (word === "(") isOpen.push(false);
      if (word !== ")" && word !== "|" && !word.endsWith("}}")) return word;
      const endsLookup = isOpen.pop();
      if (word === "|") isOpen.push(false);
      return endsLookup ? ` | include "${helper}" | fromJson ${word}` : word;
    });
  });
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** The values of a Secret as the API server stores them. */
export function storedDataOf({ data, stringData }: Fields): Fields {
  const encoded = Object.entries(Object(stringData)).map(([key, value]) => [key, base64(String(value))]);
  return { ...Object(data), ...Object.fromEntries(encoded) };
}

function helperFor(installed: readonly Fields[], usualNamespace: string): string {
  const results = new Map<string, Fields>();
  for (const one of installed.filter(({ kind }) => kind === "Secret" || kind === "ConfigMap")) {
    const metadata = { namespace: usualNamespace, ...Object(one["metadata"]) };
    const stored = { ...one, metadata, data: storedDataOf(one), stringData: undefined };
    const list = `v1/${one["kind"]}/${metadata.namespace}/`;
    results.set(list + metadata.name, stored);
    results.set(list, { items: [...(Object(results.get(list)).items ?? []), stored] });
  }
  const all = base64(JSON.stringify(Object.fromEntries(results)));
  return `{{- define "${helper}" -}}{{ get (b64dec "${all}" | fromJson) (join "/" .) | default dict | toJson }}{{- end -}}`;
}

/** The regular files of a chart's archive, without its top folder. The reader of images is asynchronous. */
function entriesOf(archive: Buffer): StartFiles {
  const tar = gunzipSync(archive);
  const entries: [string, Buffer][] = [];
  let longName: string | undefined;
  for (let at = 0; at + 512 <= tar.length && tar[at] !== 0;) {
    const field = (from: number, length: number): string => tar.toString("utf8", at + from, at + from + length).split("\0")[0]!;
    const body = tar.subarray(at + 512, at + 512 + Number.parseInt(field(124, 12), 8));
    const type = field(156, 1);
    const names = (longName ?? `${field(345, 155)}/${field(0, 100)}`).split("/").filter(Boolean);
    if (names.includes("..")) throw new ImageError("an archive of a chart has a path that leads out of it; package it again");
    if ((type === "0" || type === "") && names.length > 1) entries.push([names.slice(1).join("/"), body]);
    if (type === "L") longName = body.toString().split("\0")[0];
    else longName = type === "x" ? /^\d+ path=(.*)$/m.exec(body.toString())?.[1] : undefined;
    at += 512 + 512 * Math.ceil(body.length / 512);
  }
  return entries;
}

/** Replaces the archives of a chart and of its dependencies by folders. @throws ImageError */
export function unpacked(files: StartFiles): StartFiles {
  return files.flatMap(([path, bytes]): StartFiles => {
    const isGzip = bytes.toString("hex", 0, 2) === "1f8b";
    if (!isGzip || !/^chart(?:\/charts\/[^/]+)*\.tgz$/.test(path)) return [[path, bytes]];
    return unpacked(entriesOf(bytes).map(([name, body]) => [`${path.slice(0, -4)}/${name}`, body]));
  });
}

export const isTemplate = (path: string): boolean => /^chart(?:\/charts\/[^/]+)*\/templates\//.test(path);

/** `chart`: its files, below "chart". Returns undefined if it looks nothing up. @throws ImageError */
export function withLookups(chart: StartFiles, installed: readonly Fields[], namespace: string): StartFiles | undefined {
  const before = unpacked(chart);
  const after = before.map(([path, bytes]) => {
    const isAffected = isTemplate(path) && bytes.includes("lookup");
    return [path, isAffected ? Buffer.from(redirectLookups(bytes.toString())) : bytes] as const;
  });
  if (after.every(([, bytes], i) => bytes.equals(before[i]![1]))) return undefined;
  return [...after, ["chart/templates/_seedquake.tpl", Buffer.from(helperFor(installed, namespace))]];
}
