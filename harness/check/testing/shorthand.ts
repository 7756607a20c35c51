/** Recorded histories in a shorthand, for tests: `0>write:1@10 0<1@20 1>read 1? 2!`. */

export interface ShortEvent {
  readonly process: number;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly key?: string;
  readonly value: unknown;
  readonly time?: number;
}

/**
 * `0>write:1` process 0 invokes, `0>write/x:1` on the key x, `0<1` it was answered 1, `0<` it was answered null, `0!` it failed, `0?` its outcome is
 * unknown, `@5` the time. Values are JSON, or words.
 */
export function events(shorthand: string): readonly ShortEvent[] {
  const open = new Map<string, { readonly f: string; readonly key?: string; readonly value: unknown }>();
  return shorthand.split(/\s+(?=\d+[<>!?])/).map((word) => {
    const [, process, kind, rest, time] = /^(\d+)([<>!?])(.*?)(?:@(-?\d+))?$/.exec(word.trim())!;
    if (kind === ">") {
      const [, f, key, value] = /^([\w-]+)(?:\/(\w+))?(?::(.*))?$/.exec(rest!)!;
      open.set(process!, { f: f!, ...(key !== undefined && { key }), value: parseValue(value) });
    }
    const { f, key, value } = open.get(process!)!;
    return {
      process: Number(process),
      type: ({ ">": "invoke", "<": "ok", "!": "fail", "?": "info" } as const)[kind as ">"],
      f,
      ...(key !== undefined && { key }),
      value: kind === "<" ? parseValue(rest) : value,
      ...(time !== undefined && { time: Number(time) }),
    };
  });
}

function parseValue(text: string | undefined): unknown {
  if (text === undefined || text === "") return null;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

export function asJsonLines(all: readonly object[]): string {
  return all.map((event) => `${JSON.stringify(event)}\n`).join("");
}

/** The same events as Jepsen writes them. */
export function asEdn(all: readonly ShortEvent[]): string {
  const maps = all.map((event) => {
    const { process, type, f, key, value, time } = event;
    const fields = [`:process ${process}`, `:type :${type}`, `:f :${f}`, `:value ${edn(value)}`];
    if (key !== undefined) fields.push(`:key ${edn(key)}`);
    if (time !== undefined) fields.push(`:time ${time}`);
    return `{${fields.join(", ")}}`;
  });
  return `[${maps.join("\n ")}]\n`;
}

function edn(value: unknown): string {
  if (value === null) return "nil";
  if (Array.isArray(value)) return `[${value.map(edn).join(" ")}]`;
  if (typeof value === "object")
    return `{${Object.entries(value)
      .map(([name, one]) => `:${name} ${edn(one)}`)
      .join(", ")}}`;
  return JSON.stringify(value);
}
