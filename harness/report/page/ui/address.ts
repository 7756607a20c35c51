/** The fields of the page's URL fragment, which hold the whole view: "#step=3&view=history&without=n3". */

/** New values by the names of their fields. Undefined removes a field. */
export type Changes = Readonly<Record<string, string | readonly string[] | undefined>>;

export function withChanges(fields: URLSearchParams, changes: Changes): URLSearchParams {
  const next = new URLSearchParams(fields);
  for (const [name, values = []] of Object.entries(changes)) {
    next.delete(name);
    for (const value of [values].flat()) next.append(name, value);
  }
  return next;
}

/** Undefined for anything but a finite number, since anybody can edit an address. */
export function numberIn(text: string | undefined): number | undefined {
  return text?.trim() && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

/** A part of an axis as "120.5_800". */
export function writeRange({ from, to }: { readonly from: number; readonly to: number }): string {
  return [from, to].map((place) => Number(place.toFixed(3))).join("_");
}

/** Undefined unless the range begins on an axis of this length. */
export function readRange(text: string | undefined, total: number): { from: number; to: number } | undefined {
  const [from, to] = (text ?? "").split("_").map(numberIn);
  if (from === undefined || to === undefined || from < 0 || from >= Math.min(to, total)) return undefined;
  return { from, to: Math.min(to, total) };
}
