/** Removes the escapes of HTML and JSON from the body of a response. */

/** These are the names of the characters from U+00A0 to U+00FF. */
const latinNames = `nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute
  micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig
  Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash
  Ugrave Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute
  ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave uacute ucirc
  uuml yacute thorn yuml`.split(/\s+/);

/** Encoders write other characters as they are, or by their number. */
const entities: ReadonlyMap<string, string> = new Map([
  ...latinNames.map((name, i) => [name, String.fromCharCode(0xa0 + i)] as const),
  ...Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", euro: "€", hellip: "…", ndash: "–", mdash: "—" }),
  ...Object.entries({ lsquo: "‘", rsquo: "’", ldquo: "“", rdquo: "”", bdquo: "„", oelig: "œ", OElig: "Œ", trade: "™" }),
]);

const controls: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };
const maxCodePoint = 0x10ffff;

export function decodeEntities(text: string): string {
  return text.replace(/&(?:#(x[\da-f]{1,6}|\d{1,7})|(\w+));/gi, (found, digits?: string, name = "") => {
    if (digits === undefined) return entities.get(name) ?? found;
    const code = Number(digits.replace(/^x/i, "0x"));
    return code > maxCodePoint ? found : String.fromCodePoint(code);
  });
}

function decodeJsonEscapes(text: string): string {
  return text.replace(/\\(?:u([\da-fA-F]{4})|(["\\/bfnrt]))/g, (_, code?: string, letter = "") =>
    code === undefined ? (controls[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

/** A page may have JSON in an attribute, and JSON may have a piece of a page. */
export function withoutEscapes(text: string): string {
  return decodeEntities(decodeJsonEscapes(decodeEntities(text)));
}
