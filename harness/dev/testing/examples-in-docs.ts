/** Extracts the example files from the documentation. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../../..");

/** All code blocks of a page in this language, in order. */
function codeBlocks(page: string, language: string): readonly string[] {
  const text = readFileSync(join(root, page), "utf8");
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, "gm"))].map(([, code]) => code!);
}

/** docs/guides/protocols.md: a protocol and its scenario. */
export function protocolExample(): { readonly code: string; readonly scenario: string } {
  const [code] = codeBlocks("docs/guides/protocols.md", "ts");
  const [scenario] = codeBlocks("docs/guides/protocols.md", "yaml");
  return { code: code!, scenario: scenario! };
}
