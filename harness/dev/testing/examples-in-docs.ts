/** The files that the documentation asks its reader to save. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../../..");

/** All code blocks of a page in this language, in order. */
function codeBlocks(page: string, language: string): readonly string[] {
  const text = readFileSync(join(root, page), "utf8");
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, "gm"))].map(([, code]) => code!);
}

/** README.md: an app and its scenario, by the paths under which they are saved. */
export function readmeExample(): Readonly<Record<string, string>> {
  const [server, app] = codeBlocks("README.md", "ts");
  const [scenario] = codeBlocks("README.md", "yaml");
  return { "src/server.ts": server!, "scenarios/shop.app.ts": app!, "scenarios/shop.yaml": scenario! };
}

/** README.md: the server after the change that its diff shows. */
export function correctedServer(): string {
  const [server] = codeBlocks("README.md", "ts");
  const lines = codeBlocks("README.md", "diff")[0]!.split("\n");
  const side = (sign: string): string => lines.flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : [])).join("\n");
  return server!.replace(side("-"), side("+"));
}

/** docs/writing-a-protocol.md: a protocol and its scenario. */
export function protocolExample(): { readonly code: string; readonly scenario: string } {
  const [code] = codeBlocks("docs/writing-a-protocol.md", "ts");
  const [scenario] = codeBlocks("docs/writing-a-protocol.md", "yaml");
  return { code: code!, scenario: scenario! };
}
