/** Reads the pages of a scrape target, in Prometheus' text format or OpenMetrics. */

import { type Labels, withLabels } from "./labels.ts";
import { formatFloat, readFloat } from "./numbers.ts";

export interface PageSample {
  readonly labels: Labels;
  readonly value: number;
  /** Its own timestamp, in milliseconds. */
  readonly atMs?: number;
}

/** A page that Prometheus refuses. The scrape then fails as a whole. */
export class PageError extends Error {
  override readonly name = "PageError";
}

const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
const pair = String.raw`\s*([a-zA-Z_]\w*|${quoted})\s*(?:=\s*(${quoted})\s*)?(?:,|$)`;
const sampleLine = new RegExp(
  String.raw`^([a-zA-Z_:][\w:]*)?\s*(?:\{((?:${quoted}|[^"}])*)\})?\s*(\S+)(?:\s+([^\s#]+))?(?:\s+#.*)?$`,
);

const unescaped = (text: string): string =>
  text.startsWith('"') ? text.slice(1, -1).replace(/\\([n"\\])/g, (_, letter: string) => (letter === "n" ? "\n" : letter)) : text;

/** One reader for each target. Its pages repeat their series, so each is parsed once. */
export class PageReader {
  /** By the name of a metric, from the lines `# TYPE` and `# HELP`. */
  readonly types = new Map<string, string>();
  readonly helps = new Map<string, string>();
  private readonly targetLabels: Labels;
  private readonly known = new Map<string, Labels>();

  /** `targetLabels` are added to every series. A label of the page with the same name becomes `exported_<name>`. */
  constructor(targetLabels: Labels) {
    this.targetLabels = targetLabels;
  }

  /** @throws PageError */
  read(page: string): readonly PageSample[] {
    const samples: PageSample[] = [];
    // OpenMetrics counts its timestamps in seconds.
    const unitMs = page.trimEnd().endsWith("# EOF") ? 1_000 : 1;
    for (const written of page.split("\n")) {
      const line = written.trim();
      if (line === "") continue;
      if (line.startsWith("#")) {
        const [, kind, name, text] = /^#\s*(TYPE|HELP)\s+(\S+)\s+(.*)$/.exec(line) ?? [];
        if (kind !== undefined) (kind === "TYPE" ? this.types : this.helps).set(name!, text!);
        continue;
      }
      const gap = line.lastIndexOf(" ");
      const labels = this.known.get(line.slice(0, gap));
      const value = labels && readFloat(line.slice(gap + 1));
      samples.push(value === undefined ? this.readLine(line, unitMs) : { labels: labels!, value });
    }
    return samples;
  }

  private readLine(line: string, unitMs: number): PageSample {
    const refuse = (): never => {
      throw new PageError(`expected a sample such as requests_total{code="200"} 3, found ${JSON.stringify(line.slice(0, 60))}`);
    };
    const [, bare = "", pairs = "", valueText = "", time] = sampleLine.exec(line) ?? [];
    // Some clients write "Nan" and "Infinity", which Go reads too.
    const value = readFloat(valueText) ?? refuse();
    const own = new Map<string, string>([["__name__", bare]]);
    const rest = pairs.replace(new RegExp(pair, "gy"), (_, name: string, text?: string) => {
      if (text === undefined) own.set("__name__", unescaped(name));
      else own.set(Object.hasOwn(this.targetLabels, name) ? `exported_${name}` : unescaped(name), unescaped(text));
      return "";
    });
    const name = own.get("__name__")!;
    if (name === "" || rest.trim() !== "") refuse();
    // Prometheus 3 stores le="1" as le="1.0".
    const bound =
      this.types.get(name.replace(/_bucket$/, "")) === "histogram" ? "le" : this.types.get(name) === "summary" && "quantile";
    const number = bound === false ? undefined : readFloat(own.get(bound) ?? "");
    if (number !== undefined) own.set(bound as string, formatFloat(number, 6).replace(/^-?\d+$/, "$&.0"));
    const labels = withLabels(Object.fromEntries(own), this.targetLabels);
    if (time !== undefined) return { labels, value, atMs: Math.round((readFloat(time) ?? refuse()) * unitMs) };
    if (line.endsWith(` ${valueText}`)) this.known.set(line.slice(0, -valueText.length - 1), labels);
    return { labels, value };
  }
}

/** `requests_total{code="200"}`, as both formats write a series. Characters that a name may not have become underscores. */
export function formatSeries({ __name__: name = "", ...labels }: Labels): string {
  const quote = (value: string): string => value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n");
  const pairs = Object.entries(labels).map(([label, value]) => `${plainName(label).replaceAll(":", "_")}="${quote(value)}"`);
  return `${plainName(name)}${pairs.length === 0 ? "" : `{${pairs.sort().join(",")}}`}`;
}

export function plainName(name: string): string {
  return name.replace(/[^\w:]/g, "_").replace(/^(?=\d|$)/, "_");
}
