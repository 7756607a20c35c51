/** Formats a scenario file: keys in the order of the reference, two spaces of indentation, and current names for old spellings. Comments and inline collections stay. */

import { type Document, isAlias, isCollection, isMap, isScalar, Lexer, type Pair, parseDocument } from "yaml";
import { topLevelKeys } from "../keys.ts";
import { formatProblem, ScenarioError } from "../problems/problems.ts";
import { type Edit, findOldSpellings } from "../stored/spellings.ts";
import { readYaml } from "./yaml.ts";

/** Control characters that the lexer inserts between tokens. They never occur in a scenario. */
const marks: readonly string[] = ["\u0002", "\u0018", "\u001f"];

/** The formatted text, with the same meaning. `format` and `edition` stay as they are. @throws ScenarioError when the text is not YAML */
export function formatScenario(text: string, file: string): string {
  const yaml = readYaml(text);
  if (!("data" in yaml))
    throw new ScenarioError(yaml.map((flaw) => ({ file, ...flaw, message: formatProblem([], flaw.message) })));
  const document = parseDocument(text, { schema: "core", resolveKnownTags: false, stringKeys: true });
  for (const edit of findOldSpellings(yaml.data).edits) applyEdit(document, edit);
  if (isMap(document.contents)) document.contents.items = sortKeys(document.contents.items);
  return withoutPadding(document.toString({ lineWidth: 0, indent: 2 }));
}

/** Changes scalars in place, so that their comments stay. An edit behind an alias changes the anchor, perhaps for the second time. */
function applyEdit(document: Document, edit: Edit): void {
  const resolve = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  const childOf = (node: unknown, step: string | number): unknown =>
    isCollection(node) ? resolve(node.get(step, true)) : undefined;
  const parent = edit.path.slice(0, -1).reduce(childOf, document.contents);
  if (!isMap(parent)) return;
  const last = edit.path.at(-1)!;
  if ("value" in edit) {
    parent.set(last, typeof edit.value === "string" ? edit.value : document.createNode(edit.value, { flow: true }));
    return;
  }
  for (const { key } of parent.items) if (isScalar(key) && key.value === last) key.value = edit.key;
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
