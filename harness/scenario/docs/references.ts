/** Makes a JSON Schema small: a part that occurs several times is written once, under "definitions", and named by `$ref`. */

type Schema = { readonly [key: string]: unknown };

/** Shorter parts read better where they are. */
const shortestChars = 120;

/** The keywords whose value is a schema or a list of them, and those whose value has a schema for each name. All others hold data. */
const withSchemas = new Set(["items", "additionalProperties", "propertyNames", "not", "anyOf", "allOf", "oneOf"]);
const withNamedSchemas = new Set(["properties", "patternProperties"]);

/** The schema with each of its direct parts changed. `name` is the property that a part describes. */
function mapParts(schema: Schema, name: string, change: (part: Schema, name: string) => Schema): Schema {
  const one = (part: unknown, name: string): unknown =>
    Array.isArray(part) ? part.map((item) => one(item, name)) : typeof part === "object" ? change(part as Schema, name) : part;
  const named = (parts: Schema): Schema => Object.fromEntries(Object.entries(parts).map(([key, part]) => [key, one(part, key)]));
  return Object.fromEntries(
    Object.entries(schema).map(([keyword, value]) => [
      keyword,
      withSchemas.has(keyword) ? one(value, name) : withNamedSchemas.has(keyword) ? named(value as Schema) : value,
    ]),
  );
}

/** A schema (draft 7) that accepts the same documents. The given one must have no definitions of its own. */
export function withReferences(schema: Schema): Schema {
  const counts = new Map<string, number>();
  const count = (part: Schema): Schema => {
    const text = JSON.stringify(part);
    counts.set(text, (counts.get(text) ?? 0) + 1);
    // The inside of a repeated part is written only once, so it counts once.
    return counts.get(text) === 1 ? mapParts(part, "", count) : part;
  };
  count(schema);

  const names = new Map<string, string>();
  const definitions: Record<string, Schema> = {};
  const refer = (part: Schema, name: string): Schema => {
    const text = JSON.stringify(part);
    if (counts.get(text) === 1 || text.length < shortestChars) return mapParts(part, name, refer);
    if (!names.has(text)) {
      const unique = `${name.replaceAll(/[^\w-]/g, "")}-${names.size + 1}`;
      names.set(text, unique);
      definitions[unique] = mapParts(part, name, refer);
    }
    return { $ref: `#/definitions/${names.get(text)}` };
  };
  return { ...mapParts(schema, "part", refer), definitions };
}
