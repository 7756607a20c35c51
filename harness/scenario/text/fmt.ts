/** Formats a scenario file: keys in the order of the reference, two spaces of indentation. Comments and inline collections stay. */

import { isMap, isScalar, Lexer, type Pair, parseDocument } from "yaml";
import { topLevelKeys } from "../keys.ts";
import { formatProblem, ScenarioError } from "../problems/problems.ts";
import { readYaml } from "./yaml.ts";

/** Control characters that the lexer inserts between tokens. They never occur in a scenario. */
const marks: readonly string[] = ["\u0002", "\u0018", "\u001f"];

/** The formatted text, with the same data. @throws ScenarioError when the text is not YAML */
export function formatScenario(text: string, file: string): string {
  const yaml = readYaml(text);
  if (!("data" in yaml))
    throw new ScenarioError(yaml.map((flaw) => ({ file, ...flaw, message: formatProblem([], flaw.message) })));
  const document = parseDocument(text, { schema: "core", resolveKnownTags: false, stringKeys: true });
  if (isMap(document.contents)) document.contents.items = sortKeys(document.contents.items);
  return withoutPadding(document.toString({ lineWidth: 0, indent: 2 }));
}

/** Unknown keys come last. A comment at the top of the file stays there. */
function sortKeys<P extends Pair>(items: readonly P[]): P[] {
  const rank = ({ key }: P): number => {
    const place = topLevelKeys.indexOf(isScalar(key) ? String(key.value) : "");
    return place < 0 ? topLevelKeys.length : place;
  };
  const sorted = items.toSorted((a, b) => rank(a) - rank(b));
  const [before, after] = [items[0]?.key, sorted[0]?.key];
  if (before !== after && isScalar(before) && isScalar(after)) {
    const head = before.commentBefore;
    before.commentBefore = null;
    if (head != null) after.commentBefore = after.commentBefore == null ? head : `${head}\n${after.commentBefore}`;
    after.spaceBefore = false;
  }
  return sorted;
}

/** `[ a, b ]` as `[a, b]`. */
function withoutPadding(text: string): string {
  const tokens = [...new Lexer().lex(text)].filter((token) => !marks.includes(token));
  return tokens
    .filter(
      (token, i) =>
        !(
          /^ +$/.test(token) &&
          ((tokens[i - 1] === "[" && !/^[\n#]/.test(tokens[i + 1] ?? "")) ||
            (tokens[i + 1] === "]" && !tokens[i - 1]?.endsWith("\n")))
        ),
    )
    .join("");
}
