/** The values within messages, facts and state, as words that can be compared. */

/** At most this many values are read from one message or field, so that a snapshot costs no more than a vote. */
const maxValues = 200;
const longestText = 200;

/** Adds the numbers, ids and words within `data` to `values`. The names of fields count as values only with `withKeys`. */
export function addValues(values: Set<string>, data: unknown, withKeys = false): Set<string> {
  let left = maxValues;
  const visit = (value: unknown): void => {
    if (left-- <= 0 || value === undefined || value === null || typeof value === "boolean") return;
    if (typeof value === "string") for (const word of value.slice(0, longestText).split(separators)) values.add(word);
    else if (typeof value !== "object") values.add(String(value));
    // The end of a long list is its newest part.
    else if (Array.isArray(value)) for (let i = value.length - 1; i >= 0 && left > 0; i--) visit(value[i]);
    else
      for (const key in value) {
        if (withKeys) visit(key);
        visit((value as Record<string, unknown>)[key]);
      }
  };
  visit(data);
  values.delete("");
  return values;
}

const separators = /[\s,;=()[\]{}"'`]+|[.:]+(?=\s|$)/;
