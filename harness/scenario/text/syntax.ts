/** Turns errors of the YAML parser into messages that explain the fix. */

import type { YAMLError } from "yaml";
import type { Flaw, Position } from "../problems/problems.ts";

const indentation =
  "the indentation of this line is wrong; keys of one map start in the same column, and their contents are indented by two more spaces";

/** Only the first error: most others follow from it. */
export function syntaxFlaws(text: string, errors: readonly YAMLError[], at: (offset: number) => Position): readonly Flaw[] {
  const first = errors.reduce<YAMLError | undefined>(
    (smallest, error) => (smallest === undefined || error.pos[0] < smallest.pos[0] ? error : smallest),
    undefined,
  );
  if (first === undefined) return [];
  const [offset] = first.pos;
  const fence = /^\s*```.*$/m.exec(text);
  if (fence !== null)
    return [{ ...at(fence.index), code: "yaml", message: "this line is a Markdown code fence, not YAML; remove it" }];
  const line = lineAt(text, offset);
  const likely = oddSpace(line) ?? joinedKey(line);
  if (likely !== undefined) return [{ ...at(offset), code: "yaml", message: likely }];
  // The parser took two lines for one key, because the second is indented like a continuation of the first.
  const twoLines = errors.some((error) => error.code === "MULTILINE_IMPLICIT_KEY" && error.pos[0] === offset);
  if (twoLines) return [{ ...at(nextLine(text, offset)), code: "yaml", message: indentation }];
  return [{ ...at(offset), code: "yaml", message: describeError(first, text) }];
}

function describeError({ code, message, pos }: YAMLError, text: string): string {
  const original = message.charAt(0).toLowerCase() + message.slice(1);
  const bracket = /^Flow .* end with a (.)$/.exec(message);
  if (bracket !== null) return `a bracket that was opened above is not closed before this line; add the missing ${bracket[1]}`;
  const quote = /^Missing closing (.)quote$/.exec(message);
  if (quote !== null) return `a quoted string that starts above is not closed; add the missing ${quote[1]}`;
  switch (code) {
    case "TAB_AS_INDENT":
      return "this line is indented with a tab, and YAML allows only spaces; replace the tab with two spaces";
    case "BAD_INDENT":
      return indentation;
    case "BLOCK_AS_IMPLICIT_KEY":
      if (!message.startsWith("Nested mappings")) return indentation;
      return 'this line has a second "key:" after the first; put it on its own line, or in quotes if it is text';
    case "MULTIPLE_DOCS":
      return 'a second YAML document starts here, and a file holds one scenario; move it to a separate file, or remove the line "---"';
    case "TAG_RESOLVE_FAILED":
      return `the tag ${text.slice(...pos)} is not allowed in a scenario; remove it`;
    case "RESOURCE_EXHAUSTION":
      return "this is nested too deeply for a scenario";
    case "NON_STRING_KEY":
      return "expected a word as the key, found a list or a map; put several lists in brackets of their own, as in [[n1, n2], [n3]]";
    case "BAD_SCALAR_START":
    case "BAD_ALIAS":
      return `this is not YAML: ${original}; put the text in quotes`;
    default:
      if (message.startsWith("Implicit map keys need")) return 'this line has no colon; write "key: value"';
      return `this is not YAML: ${original}; check the indentation, colons and quotes near this place`;
  }
}

function lineAt(text: string, offset: number): string {
  return /^.*/.exec(text.slice(text.lastIndexOf("\n", offset - 1) + 1))![0];
}

/** Text from web pages has spaces that YAML takes for letters. */
function oddSpace(line: string): string | undefined {
  const [odd] = /[\u00a0\u2000-\u200b\u202f\u3000]/.exec(line) ?? [];
  const name = odd?.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  return odd === undefined
    ? undefined
    : `this line has a special space (U+${name}), as in text from a web page; replace it with a plain one`;
}

/** For a line such as "runs:500", which YAML takes for text. */
function joinedKey(line: string): string | undefined {
  const [, key, value] = /^\s*(?:- )?([a-z][\w-]*):(?!\/\/)([^\s:]+)\s*$/.exec(line) ?? [];
  return key === undefined ? undefined : `there is no space after the colon; write ${key}: ${value}`;
}

/** The offset of the first character in the next line that is not empty. */
function nextLine(text: string, offset: number): number {
  const rest = /\n[ \t\r\n]*(?=\S)/g;
  rest.lastIndex = offset;
  return rest.exec(text) === null ? offset : rest.lastIndex;
}
