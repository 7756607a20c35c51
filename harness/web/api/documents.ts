/** The files of data that the workload `api` names: an OpenAPI document, with the files that it refers to, and a browser's recording. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseDocument } from "yaml";
import { TextDecoding } from "../../check/formats/bytes.ts";
import { reportPaths } from "../../hosts/common/inputs.ts";
import { withVariables } from "../../project/secret-variables.ts";
import { UserModuleError } from "../../project/user-bundle.ts";
import { readRecording } from "../races/requests/har.ts";
import { maxNesting, whyNoOpenApi } from "../races/requests/openapi.ts";

const refusal = (message: string): Error => new UserModuleError(message, "own-file");

/** @throws UserModuleError */
export async function readHar(name: string, path: string): Promise<unknown> {
  const data = withVariables(readData(name, path), (variable) => {
    throw new UserModuleError(
      `${name}: a request refers to {{secret:${variable}}}, which is not set; set ${variable} in the environment or in a .env file to the value that was recorded`,
      "unknown-name",
    );
  });
  const recording = readRecording(data);
  if (typeof recording === "string") throw refusal(`${name}: ${recording}`);
  return recording;
}

/** @throws UserModuleError */
export async function readOpenApi(name: string, path: string): Promise<unknown> {
  const data = readData(name, path);
  const why = whyNoOpenApi(data);
  if (why !== undefined) throw refusal(`${name}: ${why}`);
  if (!/"\$ref":"[^#]/.test(JSON.stringify(data))) return data;
  const { $RefParser } = await import("@apidevtools/json-schema-ref-parser");
  try {
    const parser = new $RefParser();
    const whole = await parser.bundle(resolve(path), data as object, { resolve: { http: false } });
    reportPaths(parser.$refs.paths("file"));
    return whole;
  } catch (error) {
    const reason = (error as Error).message.split("\n")[0];
    throw refusal(
      `${name}: a $ref cannot be resolved (${reason}); only references to local files are supported, by a path relative to this file`,
    );
  }
}

/** JSON or YAML, in UTF-8 or UTF-16. @throws UserModuleError */
function readData(name: string, path: string): unknown {
  let text: string;
  try {
    const decoding = new TextDecoding();
    text = decoding.decode(readFileSync(path)) + decoding.end();
  } catch (error) {
    throw refusal(`${name}: expected a text file, found an error (${(error as Error).message})`);
  }
  try {
    return JSON.parse(text);
  } catch {
    const document = parseDocument(text, { merge: true, uniqueKeys: false });
    const [flaw] = document.errors;
    if (flaw !== undefined) {
      if (flaw.code === "RESOURCE_EXHAUSTION")
        throw refusal(`${name}: expected values nested at most ${maxNesting} deep, found more`);
      const reason = flaw.message.replace(/ at line \d+.*/s, "");
      throw refusal(`${name}:${flaw.linePos?.[0].line ?? 1}: expected JSON or YAML, found a syntax error: ${reason}`);
    }
    try {
      return JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 })));
    } catch {
      throw refusal(`${name}: its YAML aliases are circular or too numerous; use $ref instead`);
    }
  }
}
