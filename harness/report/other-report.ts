/** Reads what a report of an earlier command is about, for the list in index.html. */

import type { OtherReport } from "./html/model.ts";
import { visible } from "./words/text.ts";

/** The fields that are read from a failure.json of any version. */
interface FailureFields {
  readonly seed?: unknown;
  readonly headline?: unknown;
  readonly scenario?: { readonly name?: unknown; readonly case?: unknown; readonly protocol?: unknown };
  readonly violation?: { readonly check?: unknown; readonly sentence?: unknown };
}

/** `failure`: the text of its failure.json; a report of a valid run has none. What cannot be read is left out. */
export function otherReport(folder: string, failure: string | undefined): OtherReport {
  const { seed, headline, scenario, violation } = parseFailure(failure);
  const name = [scenario?.name, scenario?.case].filter((part) => typeof part === "string").join(".");
  const sentence = typeof headline === "string" ? headline : violation?.sentence;
  return {
    folder: encodeURIComponent(folder),
    title: name === "" ? folder : `${visible(name)}, seed ${Number(seed)}`,
    ...(typeof scenario?.protocol === "string" ? { protocol: scenario.protocol } : {}),
    ...(typeof violation?.check === "string" ? { check: visible(violation.check) } : {}),
    ...(typeof sentence === "string" ? { sentence: visible(sentence) } : {}),
  };
}

function parseFailure(text: string | undefined): FailureFields {
  try {
    const found: unknown = JSON.parse(text ?? "{}");
    return typeof found === "object" && found !== null ? found : {};
  } catch {
    return {};
  }
}
