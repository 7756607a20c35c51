/** The files of data that the workload `api` names: an OpenAPI document, with the files that it refers to, and a browser's recording. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseDocument } from "yaml";
import { TextDecoding } from "../../check/formats/bytes.ts";
import { reportPaths } from "../../hosts/common/inputs.ts";
import { readYaml } from "../../scenario/text/yaml.ts";
import { readRecording } from "../races/requests/har.ts";
import { maxNesting, whyNoOpenApi } from "../races/requests/openapi.ts";

/** The message is a whole sentence that begins with the file. */
export class DocumentError extends Error {}

type Kind = "openapi" | "har";

/** The paths of such files in a scenario's text, as written. */
export function documentPaths(text: string): ReadonlyMap<string, Kind> {
  const found = new Map<string, Kind>();
  const walk = (value: unknown, within: string): void => {
    if (typeof value !== "object" || value === null) return;
    for (const [key, field] of Object.entries(value)) {
      if (within === "api" && (key === "openapi" || key === "har") && /^\.{1,2}\//.test(String(field))) found.set(field, key);
      walk(field, key);
    }
  };
  const yaml = /\b(?:openapi|har)\b/.test(text) ? readYaml(text) : {};
  if ("data" in yaml) walk(yaml.data, "");
  return found;
}

/** `name`: what messages call the file. @throws DocumentError */
export async function readDocument(name: string, path: string, kind: Kind): Promise<unknown> {
  const data = readData(name, path);
  if (kind === "har") {
    const recording = readRecording(data);
    if (typeof recording === "string") throw new DocumentError(`${name}: ${recording}`);
    return recording;
  }
  const why = whyNoOpenApi(data);
  if (why !== undefined) throw new DocumentError(`${name}: ${why}`);
  if (!/"\$ref":"[^#]/.test(JSON.stringify(data))) return data;
  const { $RefParser } = await import("@apidevtools/json-schema-ref-parser");
  try {
    const parser = new $RefParser();
    const whole = await parser.bundle(resolve(path), data as object, { resolve: { http: false } });
    reportPaths(parser.$refs.paths("file"));
    return whole;
  } catch (error) {
    const reason = (error as Error).message.split("\n")[0];
    throw new DocumentError(
      `${name}: a $ref cannot be resolved (${reason}); only references to local files are supported, by a path relative to this file`,
    );
  }
}

/** JSON or YAML, in UTF-8 or UTF-16. @throws DocumentError */
function readData(name: string, path: string): unknown {
  let text: string;
  try {
    const decoding = new TextDecoding();
    text = decoding.decode(readFileSync(path)) + decoding.end();
  } catch (error) {
    throw new DocumentError(`${name}: expected a text file, found an error (${(error as Error).message})`);
  }
  try {
    return JSON.parse(text);
  } catch {
    const document = parseDocument(text, { merge: true, uniqueKeys: false });
    const [flaw] = document.errors;
    if (flaw !== undefined) {
      if (flaw.code === "RESOURCE_EXHAUSTION")
        throw new DocumentError(`${name}: expected values nested at most ${maxNesting} deep, found more`);
      const reason = flaw.message.replace(/ at line \d+.*/s, "");
      throw new DocumentError(`${name}:${flaw.linePos?.[0].line ?? 1}: expected JSON or YAML, found a syntax error: ${reason}`);
    }
    try {
      return JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 })));
    } catch {
      throw new DocumentError(`${name}: its YAML aliases are circular or too numerous; use $ref instead`);
    }
  }
}
