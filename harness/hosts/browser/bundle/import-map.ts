/** The `imports` of a page's import maps. */

import { orElse } from "../../../text/or-else.ts";

/** Where an import map sends a name. */
export interface MappedName {
  /** The URL as the map writes it. */
  readonly src: string;
  /** The path of that URL. Undefined for another origin. */
  readonly pathname: string | undefined;
}

export class ImportMap {
  /** By a name, or by the beginning of names with a slash at its end. */
  private readonly targets = new Map<string, string>();
  private readonly pageUrl: URL;

  constructor(pageUrl: string) {
    this.pageUrl = new URL(pageUrl);
  }

  get isEmpty(): boolean {
    return this.targets.size === 0;
  }

  /** As in a browser, a map that is not valid is ignored, and the first entry for a name counts. */
  add(text: string): void {
    for (const [name, target] of orElse(() => Object.entries(JSON.parse(text).imports), []))
      this.targets.getOrInsert(name, String(target));
  }

  /** Undefined if no entry applies to the name of a package. The longest entry that applies counts. */
  find(name: string): MappedName | undefined {
    const keys = [...this.targets.keys()].filter((key) => key === name || (key.endsWith("/") && name.startsWith(key)));
    const key = keys.sort().at(-1);
    if (key === undefined) return undefined;
    const src = this.targets.get(key) + name.slice(key.length);
    const url = URL.parse(src, this.pageUrl.href);
    return { src, pathname: url?.origin === this.pageUrl.origin ? url.pathname : undefined };
  }
}
