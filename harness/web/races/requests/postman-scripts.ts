/** Reads which variables a Postman script sets, without running it. */

/** Has a constant, or the path of a field in the JSON response. It has neither if the script computes the value. */
export interface Assignment {
  readonly name: string;
  readonly constant?: string;
  readonly path?: readonly string[];
}

const declaration =
  /(?:\b(?:const|let|var)\s+|^[ \t]*)(?<target>[\w$]+|\{[\w$,\s]*\})\s*=(?![=>])\s*(?<value>(?:(?!=>|\bfunction\b)[^;\n])+)/;
/** A fallback or a comment after an expression, as in `body.user || {}`. */
const suffix = /(?:\|\||\?\?)\s*(?:\{\s*\}|\[\s*\]|""|''|null)\s*$|\/\/[^"'`]*$/;
const setter =
  /\b(?:pm\.(?:environment|collectionVariables|globals|variables)\.set|postman\.set(?:Environment|Global)Variable)\(\s*["'`](?<name>[^"'`]+)["'`]\s*,\s*(?<argument>(?:[^()]|\([^()]*\))*)(?<end>\))?/;
const responseJson = /^(?:pm\.response\.json\(\)|JSON\.parse\((?:responseBody|pm\.response\.text\(\))\))/;
const propertyAccess = /\??\.([\w$]+)|\[(?:(\d+)|["']([\w-]+)["'])\]/g;

export function assignmentsOf(script: string): Assignment[] {
  const locals = new Map<string, readonly string[] | undefined>();
  const pathOf = (expression: string): readonly string[] | undefined => {
    const [start = ""] = responseJson.exec(expression) ?? /^[\w$]+/.exec(expression) ?? [];
    const [base, rest] = [responseJson.test(start) ? [] : locals.get(start), expression.slice(start.length)];
    if (base === undefined || rest.replace(propertyAccess, "") !== "") return undefined;
    return [...base, ...[...rest.matchAll(propertyAccess)].map(([, field, index, quoted]) => (field ?? index ?? quoted)!)];
  };
  const found: Assignment[] = [];
  for (const { groups } of script
    .replace(/^\s*\/\/.*/gm, "")
    .matchAll(new RegExp(`${declaration.source}|${setter.source}`, "gm"))) {
    const { target, value, name, argument = "", end } = groups!;
    if (target !== undefined) {
      const path = pathOf(value!.replace(suffix, "").trim());
      for (const local of target.match(/[\w$]+/g) ?? [])
        locals.set(local, target.startsWith("{") ? path && [...path, local] : path);
      continue;
    }
    const expression = end === undefined ? "" : argument.trim();
    const constant = /^(?:"([^"\\]*)"|'([^'\\]*)'|(-?[\d.]+|true|false))$/.exec(expression)?.slice(1).join("");
    const path = pathOf(expression.replace(suffix, "").trim());
    found.push({ name: name!, ...(constant !== undefined && { constant }), ...(path !== undefined && { path }) });
  }
  return found;
}
