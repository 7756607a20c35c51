/** Reads the fields of a certificate that Node's X509Certificate does not show. OpenSSL has parsed the bytes before. */

import type { X509Certificate } from "node:crypto";

interface Element {
  readonly tag: number;
  readonly contents: Buffer;
}

/** Splits DER into the elements of one level. */
function elementsOf(der: Buffer | undefined): Element[] {
  const elements: Element[] = [];
  for (let at = 0; der !== undefined && at + 2 <= der.length; ) {
    const [tag, first] = [der[at]!, der[at + 1]!];
    const start = at + 2 + (first < 128 ? 0 : first - 128);
    const length = first < 128 ? first : der.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    elements.push({ tag, contents: der.subarray(start, start + length) });
    at = start + length;
  }
  return elements;
}

const inside = (der: Buffer | undefined): Element[] => elementsOf(elementsOf(der)[0]?.contents);

export interface Extensions {
  readonly isVersion1: boolean;
  /** Undefined without the extension basicConstraints. */
  readonly isAuthority: boolean | undefined;
  /** How many intermediate certificates may follow it. */
  readonly maxPathLength: number;
  /** The first byte of the extension keyUsage, if it has that. */
  readonly keyUsage: number | undefined;
}

export function extensionsOf({ raw }: X509Certificate): Extensions {
  const fields = elementsOf(inside(raw)[0]?.contents);
  const extensions = inside(fields.find(({ tag }) => tag === 0xa3)?.contents).map(({ contents }) => elementsOf(contents));
  const named = (id: string): Buffer | undefined =>
    extensions.find(([name]) => name?.contents.toString("hex") === id)?.at(-1)?.contents;
  const [constraints, usage] = [named("551d13"), named("551d0f")];
  const constraint = (wanted: number): number | undefined => inside(constraints).find(({ tag }) => tag === wanted)?.contents[0];
  return {
    isVersion1: fields[0]?.tag !== 0xa0,
    isAuthority: constraints && Boolean(constraint(1)),
    maxPathLength: constraint(2) ?? Number.POSITIVE_INFINITY,
    keyUsage: usage && (elementsOf(usage)[0]?.contents[1] ?? 0),
  };
}
