/** Renders a page as one self-contained HTML file, with its data, script and style. */

import type { PageParts } from "../reporter.ts";
import { json } from "../words/text.ts";
import { type Page, pageFormat } from "./model.ts";

/** Nothing in the data may end the script that holds it. */
function embedJson(page: Page): string {
  return json(page).replaceAll("<", "\\u003c");
}

/** The data of an existing page. Undefined if it has another version or is not a seedquake page. */
export function pageIn(html: string): Page | undefined {
  const data = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(html)?.[1];
  try {
    const page = JSON.parse(data ?? "null") as Page | null;
    return page?.format === pageFormat ? page : undefined;
  } catch {
    return undefined;
  }
}

function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

const missing = "This page needs a script that is missing from this build of seedquake: run npm run build.";

export function htmlDocument(page: Page, { script, style }: PageParts): string {
  // Nothing is loaded from anywhere, whatever a protocol's texts may say.
  const policy = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:";
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${escapeHtml(page.title)} - seedquake</title>
<link rel="icon" href="data:,">
<style>${style}</style>
</head>
<body>
<div id="page">${script === "" ? missing : ""}</div>
<noscript>This page needs JavaScript, which is disabled. For a plain-text report, see story.txt and timeline.txt in the same folder.</noscript>
<script type="application/json" id="data">${embedJson(page)}</script>
<script>${script.replaceAll("</script", "<\\/script")}</script>
</body>
</html>
`;
}
