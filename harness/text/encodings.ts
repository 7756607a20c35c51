/** The encodings in which programs write a secret. */

/** The value of a variable that is not named like a credential, such as "true" or "3000", is a secret only from this length on. */
export const shortestOther = 8;

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
export const inHex = (text: string): string => Buffer.from(text).toString("hex");

/** The characters of base64 that depend on this text alone, if `offset` bytes precede it. Too few would match by chance, and give the text itself. */
function inBase64(text: string, offset: number, encoding: "base64" | "base64url" = "base64"): string {
  const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(text)]);
  const own = bytes.toString(encoding).slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
  return own.length >= shortestOther ? own : text;
}

/** By the suffix that a reference to the encoded value has. Stored files contain these suffixes. */
export const encodings: Readonly<Record<string, (text: string) => string>> = {
  "": (text) => text,
  ":json": inJson,
  ":json-twice": (text) => inJson(inJson(text)),
  ":url": encodeURIComponent,
  ":form": (text) => new URLSearchParams({ "": text }).toString().slice(1),
  ":bytes": (text) => Buffer.from(text).toString("latin1"),
  ":uri": encodeURI,
  ":base64": (text) => inBase64(text, 0),
  ":base64-1": (text) => inBase64(text, 1),
  ":base64-2": (text) => inBase64(text, 2),
  ":base64url": (text) => inBase64(text, 0, "base64url"),
  ":base64url-1": (text) => inBase64(text, 1, "base64url"),
  ":base64url-2": (text) => inBase64(text, 2, "base64url"),
  ":hex": inHex,
  ":hex-upper": (text) => inHex(text).toUpperCase(),
  ":utf16": (text) => Buffer.from(text, "utf16le").toString("latin1").replace(/\0$/, ""),
};
