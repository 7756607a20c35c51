/** The values in a response that later requests can use, each with the kind of resource that it may name. */

import { wordsOf } from "../../../text/data.ts";
import { type ApiResponse, isRecord, pathOf, type Scalar, valueAt } from "../call.ts";
import { inSteadyOrder, isIdName, nounOf, nounOfPath } from "../names.ts";

/** The kind of a value: "orderId" is the field "id" of the noun "order", wherever it stands. */
export interface Kind {
  readonly noun: string;
  readonly field: string;
}

export interface Output extends Kind {
  /** As in a reference: ".items.0.id". */
  readonly place: string;
  readonly value: Scalar;
  /** Other nouns that it may have, such as the name of its schema. */
  readonly aliases: readonly string[];
  /** It names a resource that the response only refers to. */
  readonly isForeign: boolean;
}

const wrappers = /^(?:data|result|results|payload|rows|records|list|content|value|body|response|doc|docs|node|edges)$/;
const [maxDepth, maxListItems] = [5, 4];

/** `within`: the noun of what has the field. */
export function kindOfOutput(name: string, within: string): Kind {
  const words = wordsOf(name).filter((word, i) => i > 0 || word !== "x");
  if (words.length > 1 && isIdName(name)) return { noun: nounOf(words.slice(0, -1).join(" ")), field: nounOf(words.at(-1)!) };
  return { noun: within, field: words.join("") };
}

export function outputsOf(f: string, response: ApiResponse, title = ""): Output[] {
  const noun = nounOfPath(pathOf({ f }));
  const outputs: Output[] = [];
  const walk = (value: unknown, place: string, name: string, within: string, aliases: readonly string[], depth: number): void => {
    if (depth > maxDepth || value === null || value === undefined) return;
    if (typeof value !== "object") {
      const kind = kindOfOutput(name, within);
      const isOwn = kind.noun === within;
      outputs.push({
        ...kind,
        place,
        value: value as Scalar,
        aliases: isOwn ? aliases : [],
        isForeign: !isOwn && !aliases.includes(kind.noun),
      });
    } else if (Array.isArray(value)) {
      for (const [i, item] of inSteadyOrder(value).slice(0, maxListItems).entries())
        walk(item, `${place}.${i}`, name, within, aliases, depth + 1);
    } else if (isRecord(value)) {
      const isWrapper = name === "" || wrappers.test(name) || (name === "items" && f.startsWith("GET ") && !f.endsWith("}"));
      for (const [key, field] of Object.entries(value)) {
        if (/^[\w-]+$/.test(key))
          walk(field, `${place}.${key}`, key, isWrapper ? within : nounOf(name), isWrapper ? aliases : [], depth + 1);
      }
    }
  };
  walk(response.body, "", "", noun, title === "" ? [] : [nounOf(title.replace(/(?:Dto|DTO|Response|Entity|Model)+$/, ""))], 0);
  // A response that is only a value is taken for an id.
  const all = outputs.map((output) => (output.place === "" ? { ...output, field: "id" } : output));
  for (const [header, value] of Object.entries(response.headers ?? {})) {
    const place = `:${header}`;
    const kind =
      header === "location" ? { noun: nounOfPath(value.replace(/[^/]+\/?$/, "")), field: "id" } : kindOfOutput(header, noun);
    const own = valueAt(response, place);
    if (own !== undefined) all.push({ ...kind, place, value: own, aliases: [], isForeign: false });
  }
  return all;
}

export const typeOfOutput = ({ value }: Pick<Output, "value">): string => (/^\d+$/.test(String(value)) ? "number" : typeof value);

export const hasNoun = ({ noun, aliases }: Pick<Output, "noun" | "aliases">, wanted: string): boolean =>
  noun === wanted || aliases.includes(wanted);

/** The nouns of the resources that these paths name by a parameter. */
export function nounsOf(paths: readonly string[]): ReadonlySet<string> {
  return new Set(paths.flatMap((path) => [...path.matchAll(/([^/{}]+)\/\{/g)].map(([, part]) => nounOf(part!))));
}
