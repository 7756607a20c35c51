/** Truncates the texts in the record of a statement. They are part of a run's digest, so a different length or mark changes digests. */

export const cut = (text: string, maxLength: number, mark = "..."): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - mark.length)}${mark}` : text;
