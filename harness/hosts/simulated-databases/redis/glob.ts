/** The patterns of KEYS, SCAN and PSUBSCRIBE. */

export function matchesGlob(pattern: string, text: string): boolean {
  if (text === "") return pattern === "";
  let p = 0;
  // Only the last star ever needs to take more, so matching never takes exponential time.
  let star: { readonly after: number; taken: number } | undefined;
  for (let t = 0; t < text.length;) {
    if (pattern[p] === "*") {
      star = { after: ++p, taken: t };
      continue;
    }
    const next = p < pattern.length ? matchOne(pattern, p, text[t]!) : undefined;
    if (next !== undefined) [p, t] = [next, t + 1];
    else if (star !== undefined) [p, t] = [star.after, ++star.taken];
    else return false;
  }
  return /^\**$/.test(pattern.slice(p));
}

/** Where the pattern goes on, if its item at `p` matches the character. */
function matchOne(pattern: string, p: number, char: string): number | undefined {
  if (pattern[p] === "?") return p + 1;
  if (pattern[p] !== "[") {
    if (pattern[p] === "\\" && p + 1 < pattern.length) p++;
    return pattern[p] === char ? p + 1 : undefined;
  }
  const isNegated = pattern[++p] === "^";
  let isListed = false;
  for (p += isNegated ? 1 : 0; p < pattern.length && pattern[p] !== "]"; p++) {
    let ends = [pattern[p]!, pattern[p]!];
    if (pattern[p] === "\\" && p + 1 < pattern.length) ends = [pattern[++p]!, pattern[p]!];
    else if (pattern[p + 1] === "-" && p + 2 < pattern.length) {
      ends = [pattern[p]!, pattern[p + 2]!].sort();
      p += 2;
    }
    isListed ||= char >= ends[0]! && char <= ends[1]!;
  }
  return isListed === isNegated ? undefined : p + 1;
}
