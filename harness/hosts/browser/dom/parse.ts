/** Fills the document from the page's HTML, and runs each classic script when the parser reaches it. */

import type { PackedDocument } from "../../nodejs/modules/bundle.ts";
import type { PageLoad } from "../page-load.ts";
import { intercept, type Library, type Loose } from "./library.ts";
import { isScriptType, noteLack } from "./limits.ts";

type Script = PackedDocument["scripts"][number];

const isClassic = (element: Loose): boolean =>
  element.getAttribute("type") !== "module" && !element.hasAttribute("nomodule") && element.closest("noscript") === null;

const isDeferred = (element: Loose): boolean =>
  element.hasAttribute("src") && (element.hasAttribute("defer") || element.hasAttribute("async"));

/** The library creates the body at once. In a browser, a script in the head finds none. `write` still needs it. */
function hideBody(document: Loose, during: () => void): void {
  const show = (): void => {
    delete document.body;
    delete document.write;
  };
  Object.defineProperty(document, "body", { value: null, configurable: true });
  document.write = (html: string): void => {
    show();
    document.write(html);
  };
  during();
  show();
}

/** `run` runs a classic script. The modules are in the page's bundle, which runs afterwards. */
export function parseDocument(
  load: PageLoad,
  { inner, keys }: Library,
  page: PackedDocument,
  run: (text: string, file: string, map?: string) => unknown,
): void {
  const { document } = inner;
  const withVariables = (html: string): string => html.replace(/%(\w+)%/g, (text, name: string) => load.app.env[name] ?? text);
  const waiting = [...page.scripts];
  const deferred: [Loose, Script][] = [];
  let isParsing = true;

  function execute(element: Loose, script: Script): void {
    if ("url" in script) {
      noteLack(load, `has a script element for ${script.url}, which is no file of the project and does not run`);
      return;
    }
    document[keys.currentScript] = element;
    load.app.attempt(
      () => void run(element.hasAttribute("src") ? script.text : withVariables(script.text), script.file, script.map),
    );
    document[keys.currentScript] = null;
  }

  intercept(inner.HTMLScriptElement.prototype, keys.connectedToDocument, (element) => {
    if (element[keys.disableEvaluation] || !isScriptType(element.getAttribute("type"))) return;
    // A script runs once, also if its element is moved.
    element[keys.disableEvaluation] = true;
    if (isParsing && !isClassic(element)) return;
    const script = isParsing && document.currentScript === null ? waiting.shift() : undefined;
    if (script === undefined)
      noteLack(load, `adds a script element${element.src && ` for ${element.src}`}, which the simulated browser does not run`);
    else if (isDeferred(element)) deferred.push([element, script]);
    else if (element.parentNode === document.head) hideBody(document, () => execute(element, script));
    else execute(element, script);
  });
  document.write(withVariables(page.html));
  isParsing = false;
  if (waiting.length > 0) noteLack(load, "has a script element that the simulated browser does not run, such as one in SVG");
  document.readyState = "interactive";
  for (const [element, script] of deferred) execute(element, script);
}
