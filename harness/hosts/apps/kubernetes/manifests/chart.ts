/** Renders a chart so that the result is the same each time. */

import { readFileSync, statSync } from "node:fs";
import { parseDocument } from "yaml";
import { Secrets, type Variables } from "../../../../text/secrets.ts";
import { ImageError } from "../../../images/error.ts";
import { variableNameOf } from "./environment.ts";
import { reading, shownPath } from "./files.ts";
import { type ChartRequest, Helm } from "./helm.ts";

export interface Rendered {
  readonly text: string;
  readonly notes: readonly string[];
  /** The passwords in the files of values, which a chart may put elsewhere than in a Secret. */
  readonly secrets: readonly Variables[];
}

function leavesOf(value: unknown, path: readonly string[]): [string, string][] {
  if (typeof value === "string" || typeof value === "number") return [[variableNameOf(path.join("_")), String(value)]];
  if (typeof value !== "object" || value === null || path.length > 20) return [];
  return Object.entries(value).flatMap(([key, one]) => leavesOf(one, [...path, key]));
}

/** Each value under the name of its path, such as AUTH_PASSWORD. Helm reports a malformed file. */
function valuesIn(file: Buffer): [string, string][] {
  try {
    return leavesOf(parseDocument(file.toString(), { uniqueKeys: false, logLevel: "silent" }).toJS(), []);
  } catch {
    return [];
  }
}

/** @throws ImageError */
export function renderChart(request: ChartRequest, _epochMs: number): Rendered {
  const { chart } = request;
  if (statSync(chart, { throwIfNoEntry: false }) === undefined)
    throw new ImageError(
      `there is no chart ${shownPath(chart)}; seedquake downloads nothing, so get it with \`helm pull\` and name the folder or the .tgz file`,
    );
  const values = request.values.map((file) => reading(file, () => readFileSync(file)));
  const named = (pattern: RegExp): Variables[] =>
    values.map((file) => Object.fromEntries(valuesIn(file).filter(([name]) => pattern.test(name))));
  const helm = new Helm(request, (text) => new Secrets(named(/KEY|SECRET|PASS|TOKEN|AUTH|CREDENTIAL|COOKIE|UR[LI]/)).mask(text));
  const secrets = named(/(?:PASSWORD|TOKEN)$/);
  return { text: helm.render(), notes: [], secrets };
}
